package dev.gyre.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.admin.AdminCli;
import dev.gyre.admin.AdminClient;
import dev.gyre.admin.BackupFile;
import dev.gyre.admin.Cluster;
import dev.gyre.core.Authorizer;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.codec.Json;
import dev.gyre.core.security.ClientCredentials;
import dev.gyre.net.ClusterState;
import dev.gyre.net.NetOptions;
import dev.gyre.net.NetSettings;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.admin.GroupRequest;
import dev.gyre.raft.replicated.Admin;
import dev.gyre.replica.wire.Command;
import dev.gyre.replica.wire.Wire;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Slow;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Groups, backups and guards on real sockets and files, through the tools that an operator has. */
@Timeout(120)
class OperationTest {
    private static final ReplicaSpec<Bank.Command, Bank.Reply, Bank> BANK = ReplicaSpec.of(Bank.class, Bank::new);

    @TempDir
    Path folder;

    /** Runs a command of {@code raft-admin}, and returns its exit code and its output. */
    private static String admin(NetCluster<?, ?, ?> cluster, String... words) {
        var bytes = new ByteArrayOutputStream();
        var out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        int code = AdminCli.named("raft-admin").run(List.of(words), Map.of("GYRE_AT", cluster.addresses()), out, out);
        return code + ": " + bytes.toString(StandardCharsets.UTF_8);
    }

    @Test
    @Slow
    void furtherGroupIsBackedUpRestoredAndDeletedOnItsOwn() throws IOException {
        var file = folder.resolve("backup");
        try (var cluster = NetCluster.start(folder, BANK);
                var client =
                        ReplicaClient.connect(Cluster.at(cluster.addresses()).withGroup("names"), Registry.SPEC)) {
            var groups = cluster.ids().stream()
                    .map(id -> cluster.get(id).addGroup("names", Registry.SPEC))
                    .toList();
            var large = "x".repeat(700_000);
            client.submit(new Registry.Put("a", large)).join();
            client.submit(new Registry.Put("b", large)).join();
            assertThat(admin(cluster, "backup", file.toString(), "--group", "names"))
                    .startsWith("0");
            client.submit(new Registry.Remove("a")).join();
            cluster.get("n0").submit(Bank.deposit("a", 1)).join();

            assertThat(admin(cluster, "restore", file.toString()))
                    .startsWith("1")
                    .contains("a backup of the group \"names\", and not of the main group");
            assertThat(admin(cluster, "import", file.toString()))
                    .startsWith("1")
                    .contains("a backup of a Registry");
            assertThat(admin(cluster, "status")).doesNotContain("[restore-in-progress]");
            assertThat(admin(cluster, "restore", file.toString(), "--group", "names"))
                    .startsWith("0");
            assertThat(groups)
                    .allMatch(group -> group.read(names -> names.values.size()).join() == 2);
            assertThat(cluster.get("n1").read(bank -> bank.balance("a")).join()).isEqualTo("1");
            assertThat(admin(cluster, "status", "--group", "other", "--timeout", "200ms"))
                    .contains("[unknown-group]", "other");

            var node = cluster.get("n0");
            assertThatThrownBy(() -> node.deleteGroup("names").join()).hasMessageContaining("close its replica first");
            groups.getFirst().close();
            assertThat(node.storedGroups().join()).containsExactly("names");
            assertThat(node.findings().join()).anyMatch(problem -> problem.is(RaftProblem.GROUP_STOPPED));
            assertThat(node.deleteGroup("names").join()).isTrue();
            assertThat(node.storedGroups().join()).isEmpty();
            assertThat(client.query(new Registry.Get("a")).join()).contains(large);
            assertThat(node.submit(Bank.deposit("a", 1)).join()).isEqualTo(Bank.balanceOf(2));
        }
    }

    @Test
    @Slow
    void watchEndsWhenItsGroupIsCreatedAnew() {
        try (var cluster = new NetCluster<Bank.Command, Bank.Reply, Bank>(folder, 1);
                var client =
                        ReplicaClient.connect(Cluster.at(cluster.addresses()).withGroup("names"), Registry.SPEC)) {
            var node = cluster.start("n0", BANK);
            var first = node.addGroup("names", Registry.SPEC);
            var events = new CopyOnWriteArrayList<String>();
            var watch = client.watch("", 0, published -> events.add(published.topic()));
            first.submit(new Registry.Put("old", "value")).join();
            NetCluster.await().until(() -> watch.index() > 0);

            first.close();
            node.deleteGroup("names").join();
            var second = node.addGroup("names", Registry.SPEC);
            IntStream.range(0, 5)
                    .forEach(
                            i -> second.submit(new Registry.Put("new", "value")).join());

            var problem = NetCluster.errorOf(watch.ended()).problem();
            assertThat(problem.is(RaftProblem.GROUP_DROPPED)).as(problem.text()).isTrue();
            assertThat(events).containsExactly("old");
        }
    }

    @Test
    @Slow
    void groupThatIsMisspeltOrLacksAMajorityIsNamed() {
        try (var cluster = NetCluster.start(folder, BANK)) {
            var node = cluster.get("n0");
            node.addGroup("names", Registry.SPEC);
            assertThat(node.findings().join())
                    .anyMatch(problem ->
                            problem.is(RaftProblem.NO_LEADER) && problem.text().contains("names"));

            var misspelt = Cluster.at(cluster.addresses()).withGroup("nmes").withTimeout(Duration.ofSeconds(2));
            try (var client = ReplicaClient.connect(misspelt, Registry.SPEC)) {
                NetCluster.await()
                        .untilAsserted(() -> assertThat(NetCluster.errorOf(client.submit(new Registry.Remove("a"))))
                                .hasMessageContaining("has no group \"nmes\""));
            }
        }
    }

    @Test
    @EveryCommit
    void backupInThePublicProtocolIsThatOfTheCommandLine() throws IOException {
        try (var cluster = NetCluster.start(folder, BANK);
                var client = Cluster.at(cluster.addresses()).connect(Admin.class)) {
            cluster.get("n0").submit(Bank.deposit("a", 1)).join();
            var backup = (Admin.BackupOk) client.call(new Admin.Backup(0, 0), Duration.ofSeconds(60))
                    .join()
                    .orThrow();

            var file = folder.resolve("state.backup");
            try (var admin = AdminClient.of(Cluster.at(cluster.addresses()))) {
                admin.backup(file, AdminClient.Progress.NONE);
            }
            assertThat(backup.bytes()).hasSize(backup.size()).isEqualTo(BackupFile.read(file));
        }
    }

    @Test
    @EveryCommit
    void haltedGroupNamesTheCommandWithWhichAnOperatorRecoversIt() throws IOException {
        try (var former = Replica.start(NetCluster.founder("n0").dataIn(folder.resolve("former")), Registry.SPEC)) {
            former.submit(new Registry.Put("a", "bad")).join();
            NetCluster.copyRunning(folder.resolve("former/n0"), folder.resolve("n0/n0"));
        }
        try (var cluster = new NetCluster<Registry.Command, Optional<String>, Registry>(folder, 1)) {
            var replica = cluster.start("n0", ReplicaSpec.of(Registry.class, () -> Registry.rejecting("bad")));
            var status =
                    NetCluster.await().until(() -> admin(cluster, "status"), text -> text.contains("[machine-halted]"));
            var advice = Pattern.compile("raft-admin (refuse \\d+)").matcher(status);
            assertThat(advice.find()).as(status).isTrue();

            assertThat(admin(cluster, "refuse", "last")).startsWith("2").contains("INDEX must be");
            assertThat(admin(cluster, advice.group(1).split(" ", -1))).startsWith("0");
            assertThat(replica.submit(new Registry.Put("a", "good")).join()).isEmpty();
        }
    }

    @Test
    @EveryCommit
    void operatorListsSessionsByTheirUseAndEndsOne() throws IOException {
        try (var cluster = NetCluster.start(folder, Registry.SPEC);
                var busy = ReplicaClient.connect(Cluster.at(cluster.addresses()), Registry.SPEC);
                var careless = ReplicaClient.connect(Cluster.at(cluster.addresses()), Registry.SPEC)) {
            var holder = new CompletableFuture<Long>();
            careless.onSessionState((state, session) -> holder.complete(session));
            careless.submit(new Registry.Claim("lock")).join();
            assertThat(NetCluster.errorOf(careless.submit(new Registry.PutAndThrow("a")))
                            .code())
                    .isEqualTo(ErrorCode.ABORT);
            IntStream.range(0, 5)
                    .forEach(i -> busy.submit(new Registry.Put("a", "" + i)).join());
            var follower = cluster.address(cluster.follower()).toString();

            var listed = Json.MAPPER.readTree(
                    admin(cluster, "sessions", "--json", "--at", follower).substring("0: ".length()));
            assertThat(listed.findValuesAsText("commands")).containsExactly("5", "2");
            assertThat(listed.findValuesAsText("thrown")).containsExactly("0", "1");
            assertThat(listed.findValuesAsText("evictable")).containsOnly("false");
            assertThat(listed.findValuesAsText("reply_bytes")).hasSize(2).doesNotContain("0");
            assertThat(admin(cluster, "sessions", "thrown").lines())
                    .hasSize(3)
                    .element(1)
                    .asString()
                    .startsWith(holder.join() + " ");
            assertThat(admin(cluster, "sessions", "size")).startsWith("2").contains("ORDER must be");

            assertThat(admin(cluster, "end-session", "" + holder.join(), "--at", follower))
                    .startsWith("0");
            assertThat(busy.query(new Registry.Get("lock")).join()).isEmpty();
            assertThat(admin(cluster, "end-session", "" + holder.join()))
                    .startsWith("1")
                    .contains("no open session");
            assertThat(admin(cluster, "end-session", "all")).startsWith("2");
            assertThat(careless.submit(new Registry.Claim("lock")).join()).isEmpty();
        }
    }

    @Test
    @EveryCommit
    void operatorSeesWhoseSessionItIsAndEndsItInAFurtherGroup() throws IOException {
        var tokens = Files.writeString(
                folder.resolve("tokens"), "ann write the-token-of-ann\nroot admin the-token-of-root\n");
        var ann = Files.writeString(folder.resolve("ann"), "the-token-of-ann").toString();
        var root =
                Files.writeString(folder.resolve("root"), "the-token-of-root").toString();
        try (var cluster = new NetCluster<Bank.Command, Bank.Reply, Bank>(folder, 1)) {
            var names = cluster.start("n0", NetOptions.DEFAULT.withAuthTokens(tokens), BANK)
                    .addGroup("names", Registry.SPEC);
            var asAnn = Cluster.at(cluster.addresses())
                    .withGroup("names")
                    .withCredentials(ClientCredentials.NONE.withToken("the-token-of-ann"));
            try (var client = ReplicaClient.connect(asAnn, Registry.SPEC)) {
                client.submit(new Registry.Claim("lock")).join();

                assertThat(admin(cluster, "sessions", "--group", "names", "--token-file", ann))
                        .startsWith("1");
                var row = admin(cluster, "sessions", "--group", "names", "--token-file", root)
                        .lines()
                        .toList()
                        .getLast();
                assertThat(row).endsWith(" ann");
                assertThat(admin(
                                cluster,
                                "end-session",
                                row.split(" ", -1)[0],
                                "--group",
                                "names",
                                "--token-file",
                                root))
                        .startsWith("0");
                assertThat(names.query(new Registry.Get("lock")).join()).isEmpty();
            }
        }
    }

    @Test
    @Slow
    void readWithoutALeaderSaysSoAlthoughAnAttemptOutlastsItsDeadline() {
        var peers = new NetCluster<>(folder, 3).settings("n0").peers();
        var settings = NetSettings.fromCommandLine(
                "--node=n0", "--listen=localhost:0", "--cluster-state=new", "--raft-request-timeout=20s");
        try (var replica = Replica.start(settings.withPeers(peers).dataIn(folder), BANK)) {
            var error = NetCluster.errorOf(replica.read(bank -> true));

            assertThat(error.code()).isEqualTo(ErrorCode.TEMPORARILY_UNAVAILABLE);
            assertThat(error.problem().code())
                    .isIn(replica.readiness().obstacles().stream()
                            .map(Problem::code)
                            .toList());
        }
    }

    @Test
    @EveryCommit
    void clientFindsTheMembersThatItWasNotGiven() {
        try (var cluster = NetCluster.start(folder, BANK)) {
            var only = cluster.leader();
            try (var client = ReplicaClient.connect(cluster.address(only).toString(), Bank.class)) {
                client.submit(Bank.deposit("a", 1)).join();
                cluster.stop(only);
                assertThat(client.submit(Bank.deposit("a", 1)).join()).isEqualTo(Bank.balanceOf(2));
            }
        }
    }

    @Test
    @EveryCommit
    void authorizerSeesEachCommandOfABatchAsARequestOfThePublicProtocol() {
        var options = NetOptions.DEFAULT.withAuthorizer(
                (principal, required, request) -> !(request instanceof ReplicaProtocol.Submit submit
                        && submit.command().json().contains("secret")));
        var cluster = new NetCluster<>(folder, 1);
        try (var replica = Replica.start(cluster.settings("n0"), options, BANK);
                var client = ReplicaClient.connect(cluster.addresses(), Bank.class)) {
            var denied = client.submit(Bank.deposit("secret", 1));
            var allowed = client.submit(Bank.deposit("public", 1));

            assertThat(NetCluster.errorOf(denied).code()).isEqualTo(ErrorCode.PERMISSION_DENIED);
            assertThat(allowed.join()).isEqualTo(Bank.balanceOf(1));
            assertThat(replica.read(bank -> bank.balance("secret")).join()).isZero();
        }
    }

    @Test
    @EveryCommit
    void authorizerConfinesAClientToItsGroup() {
        var options = NetOptions.DEFAULT.withAuthorizer(
                Authorizer.byGroup((principal, required, request, group) -> group.equals("mine")));
        var nodes = new NetCluster<>(folder, 1);
        try (var replica = Replica.start(nodes.settings("n0"), options, BANK)) {
            replica.addGroup("mine", BANK);
            replica.addGroup("theirs", BANK);
            for (var group : List.of("mine", "theirs", "")) {
                var cluster = Cluster.at(nodes.addresses());
                try (var client = ReplicaClient.connect(group.isEmpty() ? cluster : cluster.withGroup(group), BANK)) {
                    var deposit = client.submit(Bank.deposit("a", 1));
                    if (group.equals("mine")) {
                        assertThat(deposit.join()).isEqualTo(Bank.balanceOf(1));
                    } else {
                        assertThat(NetCluster.errorOf(deposit).code()).isEqualTo(ErrorCode.PERMISSION_DENIED);
                    }
                }
            }
        }
    }

    @Test
    @EveryCommit
    void envelopeDoesNotLetAReaderWriteOrAdminister() throws IOException {
        var tokens = Files.writeString(folder.resolve("tokens"), "reader read token-of-the-reader\n");
        var nodes = new NetCluster<>(folder, 1);
        var cluster =
                Cluster.at(nodes.addresses()).withCredentials(ClientCredentials.NONE.withToken("token-of-the-reader"));
        var command = BANK.codecs().encodeCommand(Bank.deposit("a", 1));
        var timeout = Duration.ofSeconds(60);
        try (var replica = Replica.start(nodes.settings("n0"), NetOptions.DEFAULT.withAuthTokens(tokens), BANK);
                var wire = cluster.connect(Wire.class);
                var admin = cluster.connect(GroupRequest.class)) {
            replica.index().join();
            var outcomes = List.of(
                    wire.call(new Wire.Submit(Wire.MAIN, 1, 1, 0, true, List.of(new Command.Sent(command))), timeout),
                    wire.call(new Wire.InGroup(Wire.MAIN, new ReplicaProtocol.OpenSession()), timeout),
                    wire.call(new Wire.InGroup(Wire.MAIN, new ReplicaProtocol.ProgramVersion()), timeout),
                    admin.call(new GroupRequest.ForGroup("", new Admin.RemoveMember("n0")), timeout),
                    admin.call(new GroupRequest.ForGroup("", new Admin.RestoreCheck(0, 1)), timeout));

            assertThat(outcomes)
                    .allSatisfy(outcome -> assertThat(
                                    Script.definiteError(outcome.join()).code())
                            .isEqualTo(ErrorCode.PERMISSION_DENIED));
            assertThat(admin.call(new GroupRequest.ForGroup("", new Admin.Status()), timeout)
                            .join())
                    .isInstanceOf(Outcome.Ok.class);
        }
    }

    @Test
    @EveryCommit
    void metersCountSessionsTimersAndWatches() {
        try (var cluster = new NetCluster<Bank.Command, Bank.Reply, Bank>(folder, 1);
                var client = ReplicaClient.connect(cluster.addresses(), Bank.class)) {
            var registry = new SimpleMeterRegistry();
            cluster.start("n0", BANK).netNode().bindTo(registry);
            client.submit(new Bank.DepositLater("a", BigDecimal.ONE, Duration.ofHours(1)))
                    .join();
            var unused = client.watch("", 0, published -> {});

            for (var name : List.of("sessions", "timers", "watches")) {
                NetCluster.await()
                        .untilAsserted(() -> assertThat(registry.getMeters())
                                .filteredOn(meter -> meter.getId().getName().matches(".*replica." + name))
                                .singleElement()
                                .matches(meter ->
                                        meter.measure().iterator().next().getValue() == 1));
            }
        }
    }

    @Test
    @Slow
    void nodeOfAnExistingClusterWaitsToBeAddedToEachGroup(@TempDir Path data) {
        try (var cluster = new NetCluster<Registry.Command, Optional<String>, Registry>(data, 1)) {
            var main = cluster.start("n0", Registry.SPEC);
            var further = main.addGroup("names", Registry.SPEC);
            further.submit(new Registry.Put("a", "1")).join();

            var address = NetCluster.freeAddress();
            var settings = NetSettings.of("n1")
                    .withPeers("n0=" + cluster.address("n0") + ",n1=" + address)
                    .dataIn(data.resolve("n1"));
            try (var joiner = Replica.start(
                    settings, NetOptions.DEFAULT.withClusterState(ClusterState.EXISTING), Registry.SPEC)) {
                var joined = joiner.addGroup("names", Registry.SPEC);
                main.addMember("n1", address.toString()).join();
                further.addMember("n1", address.toString()).join();
                assertThat(joined.query(new Registry.Get("a")).join()).contains("1");
            }
        }
    }
}
