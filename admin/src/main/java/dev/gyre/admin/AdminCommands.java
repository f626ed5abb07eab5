package dev.gyre.admin;

import dev.gyre.admin.StatusReport.Answer;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeProblem;
import dev.gyre.core.Outcome;
import dev.gyre.core.RpcError;
import dev.gyre.core.thread.ElasticPool;
import dev.gyre.net.ClusterId;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.group.GroupProblems;
import dev.gyre.raft.membership.NodeChange;
import dev.gyre.raft.replicated.Admin;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The commands that every {@link AdminCli} has. */
final class AdminCommands {
    /** A node answers a status request from memory, so one that takes longer than this is reported as down. */
    static final Duration STATUS_TIMEOUT = Duration.ofSeconds(4);

    /** How long a node that is down delays a command, while the ids of the nodes are compared. */
    private static final Duration ID_TIMEOUT = Duration.ofSeconds(2);

    private AdminCommands() {}

    static void status(Invocation run) {
        var answers = inParallel(run.cluster().nodes(), AdminCommands::statusOf);
        if (run.isJson()) {
            StatusReport.printJson(answers, run.out());
        } else {
            StatusReport.printLines(answers, run.out());
        }
        if (answers.stream().allMatch(answer -> answer.ok().isEmpty())) {
            throw new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, "no node has reported its status");
        }
    }

    static void members(Invocation run) {
        var answers = inParallel(run.cluster().nodes(), AdminCommands::statusOf);
        requireOneCluster(answers);
        // A node that has been removed or cut off has an outdated list.
        var members = answers.stream()
                .flatMap(answer -> answer.ok().stream())
                .max(Comparator.comparingLong(Admin.StatusOk::commitIndex))
                .orElseThrow(() -> new RpcError(
                        ErrorCode.TEMPORARILY_UNAVAILABLE, answers.getFirst().error()))
                .members();
        var details = inParallel(members, member -> {
            var known = answers.stream()
                    .filter(answer -> answer.ok()
                            .map(status -> status.node().equals(member.node()))
                            .orElseGet(() -> member.address().stream().anyMatch(answer.address()::equals)))
                    .findFirst();
            return known.or(() -> member.address()
                            .map(address -> statusOf(run.cluster().movedTo(address)))
                            .map(answer -> unlessForeign(answer, answers))
                            .map(answer -> unlessOtherNode(answer, member.node())))
                    .orElseGet(() -> new Answer(
                            "", Outcome.of(new RpcError(ErrorCode.NODE_NOT_FOUND, "its address is not known"))));
        });
        if (run.isJson()) {
            StatusReport.printJson(details, run.out());
        } else {
            StatusReport.printMembers(members, details, run.out());
        }
    }

    /** Refuses addresses of several clusters, because a command would change the one that happens to answer first. */
    static void requireOneCluster(Cluster cluster) {
        var nodes = cluster.withTimeout(ID_TIMEOUT).nodes();
        boolean isStated =
                cluster.expectedId().filter(id -> id.cluster().isPresent()).isPresent();
        if (nodes.size() > 1 && !isStated) {
            requireOneCluster(inParallel(nodes, AdminCommands::statusOf));
        }
    }

    private static void requireOneCluster(List<Answer> answers) {
        if (answers.stream().anyMatch(answer -> contradiction(answer, answers).isPresent())) {
            var ids = answers.stream()
                    .flatMap(answer -> answer.id().map(id -> answer.address() + " belongs to " + id).stream())
                    .collect(Collectors.joining(", "));
            throw new RpcError(
                    ErrorCode.PRECONDITION_FAILED,
                    NodeProblem.FOREIGN_CLUSTER.problem("the nodes are not of one cluster and group: " + ids
                            + ". Correct --at, or choose one with --expect"));
        }
    }

    /** Compares the ids afterwards, because a member that has yet to join would refuse a client that expects one. */
    private static Answer unlessForeign(Answer answer, List<Answer> others) {
        return contradiction(answer, others)
                .map(expected -> NodeProblem.FOREIGN_CLUSTER.problem("the node at " + answer.address() + " belongs to "
                        + answer.id().orElseThrow() + ", not to " + expected + ". Start the member, or replace it"))
                .map(problem -> new Answer(
                        answer.address(), Outcome.of(new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, problem))))
                .orElse(answer);
    }

    private static Answer unlessOtherNode(Answer answer, String member) {
        return answer.ok()
                .filter(status -> !status.node().equals(member))
                .map(status ->
                        RaftProblem.MEMBER_SILENT.problem("the node at " + answer.address() + " is " + status.node()
                                + ", not " + member + ". Correct the address with add-node, or remove the member"))
                .map(problem -> new Answer(
                        answer.address(), Outcome.of(new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, problem))))
                .orElse(answer);
    }

    private static Optional<ClusterId> contradiction(Answer answer, List<Answer> others) {
        return answer.id()
                .flatMap(own -> others.stream()
                        .flatMap(other -> other.id().stream())
                        .filter(other -> !other.agreesWith(own))
                        .findFirst());
    }

    private static Answer statusOf(Cluster node) {
        try (var admin = AdminClient.of(node)) {
            return new Answer(
                    node.addresses(),
                    new Outcome.Ok<>(admin.report()),
                    Optional.of(admin.liveness()),
                    admin.clusterId());
        } catch (RpcError e) {
            return new Answer(node.addresses(), Outcome.of(e));
        }
    }

    /** Asks all nodes in parallel, so that the timeouts of those that are down do not add up. */
    private static <T> List<Answer> inParallel(List<T> nodes, Function<T, Answer> ask) {
        var answers = nodes.stream()
                .map(node -> CompletableFuture.supplyAsync(() -> ask.apply(node), ElasticPool.CALLBACKS))
                .toList();
        return answers.stream().map(CompletableFuture::join).toList();
    }

    static void addNode(Invocation run) {
        var node = run.operands().getFirst();
        var address = run.address(1);
        changeNode(
                run,
                NodeChange.adding(node, address),
                "waiting for " + node + " to catch up",
                admin -> admin.addMember(node, address));
    }

    static void removeNode(Invocation run) {
        var node = run.operands().getFirst();
        changeNode(run, NodeChange.removing(node), "removing " + node, admin -> admin.removeMember(node));
    }

    /** Prints the voters of the named or the main group as the result, and the other groups as a remark. */
    private static void changeNode(
            Invocation run, NodeChange change, String activity, Function<AdminClient, List<String>> inOneGroup) {
        try (var admin = run.admin();
                var progress = new ProgressLines(run.err(), activity)) {
            if (run.cluster().group().isPresent()) {
                run.print(String.join(" ", inOneGroup.apply(admin)));
            } else {
                var result = admin.changeNode(change, false, progress::changed);
                run.print(String.join(" ", result.voters()));
                GroupCommands.remark(result, run);
            }
        }
    }

    static void transfer(Invocation run) {
        try (var admin = run.admin()) {
            run.print(admin.transferLeadership(run.operands().getFirst()));
        }
    }

    static void drain(Invocation run) {
        var node = run.operands().getFirst();
        try (var admin = run.admin()) {
            admin.drain(node);
            run.print(node + " is drained");
        }
    }

    static void undrain(Invocation run) {
        var node = run.operands().getFirst();
        try (var admin = run.admin()) {
            admin.undrain(node);
            run.print(node + " may lead again");
        }
    }

    static void backup(Invocation run) throws IOException {
        try (var admin = run.admin();
                var progress = new ProgressLines(run.err(), "taking the backup")) {
            admin.backup(Path.of(run.operands().getFirst()), progress);
        }
    }

    static void restore(Invocation run) throws IOException {
        try (var admin = run.admin();
                var progress = new ProgressLines(run.err(), "restoring")) {
            long index = admin.restore(Path.of(run.operands().getFirst()), progress);
            run.print("restored at index " + index);
        }
    }

    static void importBackup(Invocation run) throws IOException {
        try (var admin = run.admin();
                var progress = new ProgressLines(run.err(), "importing")) {
            long index = admin.importBackup(Path.of(run.operands().getFirst()), progress);
            run.print("imported at index " + index);
        }
    }

    static void abortRestore(Invocation run) {
        try (var admin = run.admin()) {
            run.print(admin.abortRestore() ? "the restore is aborted" : "no restore is in progress");
        }
    }

    static void acknowledge(Invocation run) {
        var code = GroupProblems.acknowledgeable(run.operands().getFirst());
        try (var admin = run.admin()) {
            var unreached = admin.acknowledge(code);
            if (!unreached.isEmpty()) {
                throw new RpcError(
                        ErrorCode.TEMPORARILY_UNAVAILABLE,
                        RaftProblem.MEMBER_SILENT.problem(
                                "acknowledged " + code.id() + ", except at " + String.join(" ", unreached)
                                        + ". Repeat the command when all members can be reached"));
            }
            run.print("acknowledged " + code.id() + " at all members");
        }
    }

    static void refuse(Invocation run) {
        var operand = run.operands().getFirst();
        if (!operand.matches("[0-9]{1,18}")) {
            throw new IllegalArgumentException(
                    "INDEX must be the number of the log entry that status reports, but was \"" + operand + "\"");
        }
        try (var admin = run.admin()) {
            admin.refuse(Long.parseLong(operand));
            run.print("refused the command in entry " + operand);
        }
    }
}
