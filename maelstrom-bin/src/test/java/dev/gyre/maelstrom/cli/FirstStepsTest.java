package dev.gyre.maelstrom.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.LIST;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeContext;
import dev.gyre.core.RpcError;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.checker.Validity;
import dev.gyre.core.search.Program;
import dev.gyre.maelstrom.simulate.Programs;
import dev.gyre.maelstrom.simulate.UserService;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.replicated.Command;
import dev.gyre.raft.replicated.ReplicatedNode;
import dev.gyre.raft.replicated.StateMachine;
import dev.gyre.templates.linkv.KvNode.Msg;
import dev.gyre.testsupport.Checkout;
import dev.gyre.testsupport.Effort;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Slow;
import dev.gyre.testsupport.Sweep;
import dev.gyre.workloads.engine.RunObserver;
import dev.gyre.workloads.result.Results;
import dev.gyre.workloads.simulate.Simulator;
import dev.gyre.workloads.spec.Workloads;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Tests the commands that a new user copies. The plans of {@code maelstrom test} run here in virtual time. */
@Execution(ExecutionMode.CONCURRENT)
class FirstStepsTest {
    /** With these seeds, the first partition of three nodes leaves no majority, and is drawn to outlast the run. */
    private static final long[] WITHOUT_MAJORITY = {12, 14};

    static Collection<String> workloads() {
        return Workloads.names();
    }

    @ParameterizedTest
    @MethodSource("workloads")
    @Sweep
    @Slow
    void newProjectPassesItsTestCommand(String workload) throws ClassNotFoundException {
        assertPasses(testCommand(workload), templateNode(workload));
    }

    @ParameterizedTest
    @ValueSource(strings = {"3d", "4", "5c", "6c"})
    @Sweep
    @EveryCommit
    void projectForAChallengePassesItsTestCommand(String id) throws ClassNotFoundException {
        var project = NewProject.forChallenge("my-node", id);
        assertPasses(project.testCommand(), node(project.template()));
    }

    /** Only the release check keeps the rates of 1,000 operations per second. Challenges share their equal runs. */
    @Test
    @Slow
    void everyChallengeIsPassedByItsTemplate() throws ClassNotFoundException {
        var runs = new HashMap<String, Results>();
        for (var challenge : Challenge.ALL) {
            var node = node(challenge.template());
            var score = new ScoreTable();
            for (var stage : challenge.stages()) {
                var flags =
                        String.join(" ", stage.arguments()).replace("--rate 1000", "--rate " + Effort.scale(100, 1000));
                score.add(
                        stage,
                        Score.of(runs.computeIfAbsent(
                                flags + " --bin " + challenge.template(), it -> run(it, node, 1))));
            }
            assertThat(score.validity()).as("%s%n%s", challenge.id(), score).isEqualTo(Validity.VALID);
        }
    }

    @Test
    void readmeHasTheCommandOfANewProject() {
        assertThat(Checkout.root().resolve("README.org")).content().contains(testCommand("lin-kv"));
    }

    @Test
    @Sweep
    @EveryCommit
    void commandsOfTheGuidesPass() throws IOException, ClassNotFoundException {
        assertPasses(commandWithFaults("tutorial-node.md"), templateNode("g-set"));
        assertPasses(
                commandWithFaults("test-with-maelstrom.md"),
                Programs.named("broadcast", List.of()).orElseThrow());
    }

    @Test
    @Sweep
    @EveryCommit
    void runThatEndsBeforeAnElectionIsExtended() throws ClassNotFoundException {
        assertPasses(testCommand("lin-kv").replace("--time-limit 10", "--time-limit 0.1"), templateNode("lin-kv"));
    }

    @Test
    @Sweep
    @EveryCommit
    void compareAndSetWithoutItsComparisonIsFound() {
        var broken = new Program<>(Msg.class, BrokenNode.factory(false));
        Seeds.of(1, 30)
                .pinned(WITHOUT_MAJORITY)
                .forEach(seed -> assertThat(
                                run(testCommand("lin-kv"), broken, seed).map().get("workload"))
                        .hasFieldOrPropertyWithValue("kind", "not-linearizable"));
    }

    @Test
    @EveryCommit
    void operationThatNeverSucceedsIsInvalid() {
        var results =
                run(testCommand("lin-kv"), new Program<>(Msg.class, BrokenNode.factory(true)), WITHOUT_MAJORITY[0]);

        assertThat(results.validity()).isEqualTo(Validity.INVALID);
        assertThat(results.map().get("stats")).extracting("never-served", LIST).contains("cas");
    }

    /** The folder has a node named {@code echo}, which {@code make} and {@code xargs} would run instead of the system's. */
    @ParameterizedTest
    @ValueSource(strings = {"README.org", "HACKING.md", "bench/README.md", "docs", ".ci", "maelstrom-bin/src/main"})
    @EveryCommit
    void folderOfTheNodesNeverPrecedesTheSystemPath(String place) throws IOException {
        try (var files = Files.walk(Checkout.root().resolve(place))) {
            for (var file : files.filter(Files::isRegularFile).toList()) {
                assertThat(Files.readAllLines(file, StandardCharsets.ISO_8859_1))
                        .as(file.toString())
                        .filteredOn(line -> line.contains("PATH"))
                        .noneMatch(line -> line.matches("(?s).*maelstrom-bin[/\"]*:\\S*PATH.*"));
            }
        }
    }

    private static void assertPasses(String command, Program<?, ?> node) {
        Seeds.of(1, 30).pinned(WITHOUT_MAJORITY).forEach(seed -> {
            var results = run(command, node, seed);
            assertThat(results.validity()).as("%s", results.sentences()).isEqualTo(Validity.VALID);
        });
    }

    private static Results run(String command, Program<?, ?> node, long seed) {
        var arguments = command.replaceFirst(".*maelstrom test ", "").replaceFirst("--bin \\S+", "--bin /bin/sh");
        var settings = CommandLine.populateCommand(new TestFlags(), arguments.split(" +", -1))
                .settings(new UserNodeClassFlags(), List.of(), seed, new NodeConnectionMode.OnStreams());
        var workload = Workloads.create(settings.workload(), settings.options()).orElseThrow();
        var run = Simulator.run(settings.plan(), workload, node, new RunObserver() {});
        if (command.contains("--nemesis")) {
            assertThat(run.script().faults()).isNotEmpty();
        }
        return Results.of(run.result(), settings.availability());
    }

    private static String testCommand(String workload) {
        return NewProject.forWorkload("my-node", workload).testCommand();
    }

    private static String commandWithFaults(String guide) throws IOException {
        return Files.readString(Checkout.root().resolve("docs/guide").resolve(guide))
                .replace("\\\n", "")
                .lines()
                .filter(line -> line.contains("maelstrom test ") && line.contains("--nemesis"))
                .findFirst()
                .orElseThrow();
    }

    private static Program<?, ?> templateNode(String workload) throws ClassNotFoundException {
        return node(NodeTemplate.of(workload).orElseThrow());
    }

    private static Program<?, ?> node(NodeTemplate template) throws ClassNotFoundException {
        return UserService.load(
                template.packageName() + "." + template.className(), FirstStepsTest.class.getClassLoader(), List.of());
    }

    /** A store whose compare-and-set either always fails, or does not compare. */
    record BrokenStore(SortedMap<Long, Long> values, boolean refuses) implements StateMachine<Msg> {
        @Override
        public boolean isRead(Msg request) {
            return request instanceof Msg.Read;
        }

        @Override
        public Msg serve(Msg request) {
            return switch (request) {
                case Msg.Read read
                when values.containsKey(read.key()) -> new Msg.ReadOk(values.getOrDefault(read.key(), 0L));
                case Msg.Write write -> {
                    values.put(write.key(), write.value());
                    yield new Msg.WriteOk();
                }
                case Msg.Cas cas -> {
                    if (refuses) {
                        throw new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, "not now");
                    }
                    values.put(cas.key(), cas.to());
                    yield new Msg.CasOk();
                }
                default -> throw new RpcError(ErrorCode.KEY_DOES_NOT_EXIST, "there is no such key");
            };
        }
    }

    private static final class BrokenNode extends ReplicatedNode<Msg, BrokenStore> {
        BrokenNode(NodeContext<Msg, RaftEvent<Command<Msg>>> node, boolean refuses) {
            super(node, Msg.class, BrokenStore.class, new BrokenStore(new TreeMap<>(), refuses));
        }

        static ServiceFactory<Msg, RaftEvent<Command<Msg>>> factory(boolean refuses) {
            return node -> new BrokenNode(node, refuses);
        }
    }
}
