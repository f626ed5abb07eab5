package dev.gyre.stream;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Promise;
import dev.gyre.core.config.Setting;
import dev.gyre.core.config.SettingValues;
import dev.gyre.core.host.Flags;
import dev.gyre.core.host.Node;
import dev.gyre.core.host.NodeConfig;
import dev.gyre.core.loop.DuplicateProtocol;
import dev.gyre.raft.RaftGroups;
import dev.gyre.raft.membership.NodeChanges;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.control.Request;
import dev.gyre.stream.control.SourceStatus;
import dev.gyre.stream.handle.JobHandle;
import dev.gyre.stream.lookup.QueryService;
import dev.gyre.stream.metrics.JobMetrics;
import dev.gyre.stream.node.JobConsole;
import dev.gyre.stream.node.JobControl;
import dev.gyre.stream.node.JobNode;
import dev.gyre.stream.node.JobRouter;
import dev.gyre.stream.node.MembershipAdminMessage;
import dev.gyre.stream.node.MembershipAdminService;
import dev.gyre.stream.query.Query;
import dev.gyre.stream.query.QueryResult;
import dev.gyre.stream.routes.RouteService;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * One node's part of a {@link Job} that runs on a cluster. There is no separate job manager: the nodes elect a
 * coordinator with Raft, replicate its decisions and the snapshots among themselves, and each can run one worker. Nodes
 * beyond the number of workers are spares.
 *
 * <p>Every node must build the same job with the same settings. Call {@link #embed} while the node's service is being
 * created, or use {@link #run} for a process that runs nothing but a job:
 *
 * <pre>{@code
 * ServiceFactory<Msg, Void> factory = node -> {
 *     ClusterJob.embed(node, RaftGroups.embed(node), job, JobSettings.workers(3));
 *     return (event, network) -> {};
 * };
 * }</pre>
 *
 * <p>The same node runs on a real network, under Maelstrom, in one JVM and in the simulator. The network may lose,
 * duplicate and reorder messages.
 *
 * <h2>Failures</h2>
 *
 * <p>The job survives the loss of any minority of the {@linkplain JobSettings#withVoters voters}. When a worker's node
 * fails, the job restarts from its last committed snapshot, on a spare node if there is one and otherwise with fewer
 * workers. It grows back to the desired number by a live rescale when nodes return. A node that has lost its disk is
 * started with an empty folder under its old id, and rejoins automatically.
 *
 * <p>When a function, source or sink throws, the job restarts as described for {@link JobSettings#withRestarts}.
 * If the failure persists, the job is suspended and its status gives the reason. Restart the nodes with a corrected
 * program, and then {@linkplain #resume resume} the job.
 *
 * <h2>Adding and removing nodes</h2>
 *
 * <p>Only the first start of the founders has {@code --cluster-state new}. Start a further node with some of the running nodes as its peers, and
 * {@linkplain #add add} it under any name.
 * A node that shuts down gracefully is {@linkplain #drain drained} first, which costs no recovery. For a node
 * that will not return, see {@link #remove}.
 *
 * <h2>Changing the program</h2>
 *
 * <p>Restart the nodes one at a time with the new program. A node with another graph, or with other parameters or types,
 * gets no work, and checks its program against the last snapshot. If it passes, the job switches at one snapshot as soon
 * as more than half of the nodes have it. If it is refused, the node is not ready, the job's status gives the reason, and
 * the job keeps running on the other nodes. The code of functions is not compared: pass {@code --job-version} to make a
 * change of code a change of program.
 *
 * <h2 id="flags">Flags</h2>
 *
 * <p>The flags, variables and configuration file of the node override the {@link JobSettings}. They are listed by
 * {@code --help}, and in {@code docs/reference/configuration.md}.
 *
 * <h2>Requests</h2>
 *
 * <p>The enclosing service controls the job through its {@link #handle}, and another process through a
 * {@link dev.gyre.stream.http.JobClient}, the {@code job} command or the node's HTTP routes. Every node also accepts the
 * messages that {@code docs/reference/jobs.md} lists.
 *
 * <p>All methods must be called on the node's thread, and promises complete on that thread.
 */
public final class ClusterJob {
    private final JobNode node;
    private final MembershipAdminService membership;
    private final JobHandle handle;

    ClusterJob(JobNode node, MembershipAdminService membership, JobHandle handle) {
        this.node = node;
        this.membership = membership;
        this.handle = handle;
    }

    /**
     * Adds a job to a node. Call this while the node's service is being created. The job starts, or resumes from its
     * last snapshot, once enough nodes are up. For several jobs in one node, use {@link ClusterJobs}.
     *
     * @param groups the node's Raft groups, to which the job adds its own
     * @return the object through which the enclosing service can control the job
     * @throws JobException if the initial value of a fold cannot be serialized; the message names the operator and the
     *     type
     * @since 0.4.0
     */
    public static ClusterJob embed(NodeContext<?, ?> node, RaftGroups<?> groups, Job job, JobSettings settings) {
        return embed(node, groups, job, settings, () -> 0);
    }

    /**
     * Adds a job to a node like {@link #embed(NodeContext, RaftGroups, Job, JobSettings)}, with a record count for its
     * status.
     *
     * @param records supplies the {@code records} field of this node's {@code job_status} replies, usually from a
     *     counter that the application's source maintains. It is called on the node's thread
     * @throws JobException if the initial value of a fold cannot be serialized
     * @since 0.5.0
     */
    public static ClusterJob embed(
            NodeContext<?, ?> node, RaftGroups<?> groups, Job job, JobSettings settings, LongSupplier records) {
        var launch = ClusterLaunch.embedded(job, settings, SettingValues.of(node));
        if (groups.names().contains(JobNode.GROUP)) {
            throw new IllegalArgumentException(
                    "cannot add the job \"" + job.name()
                            + "\": ClusterJob.embed gives a node one job, and this node has one. For several, call ClusterJobs.embed once, and add each job to the result");
        }
        var membership = membership(node, groups);
        var jobNode = launch.embedNode(node, groups, membership);
        var graph = graph(launch.job());
        node.embed(
                JobControl.class, (NodeContext<JobControl, Void> own) -> new JobConsole(own, jobNode, graph, records));
        return new ClusterJob(jobNode, membership, serve(node, jobNode, graph));
    }

    /** Serves the queries and the routes of a node's only job, and returns its handle. */
    private static JobHandle serve(NodeContext<?, ?> node, JobNode jobNode, JobControl.JobGraphOk graph) {
        QueryService.embed(node).addDefault(jobNode.queries());
        return RouteService.embed(node).add(JobRouter.DEFAULT, jobNode, graph);
    }

    static MembershipAdminService membership(NodeContext<?, ?> node, RaftGroups<?> groups) {
        var changes = NodeChanges.in(node, groups);
        try {
            return node.embed(
                    MembershipAdminMessage.class,
                    (NodeContext<MembershipAdminMessage, Runnable> own) ->
                            new MembershipAdminService(own, groups, changes));
        } catch (DuplicateProtocol e) {
            throw new IllegalArgumentException(
                    "this node has already called ClusterJob.embed or ClusterJobs.embed. For several jobs, call"
                            + " ClusterJobs.embed once, and add each job to the result",
                    e);
        }
    }

    /** Lists the flags of jobs in the help text, as {@link JobSettings#declareFlags} does. */
    public static void declareFlags(Flags flags) {
        JobSettings.declareFlags(flags);
    }

    /**
     * Runs this process as a node that has nothing but a job. Call it from {@code main}. Like {@link Node#run}, it
     * takes the node's addresses from the command line, and ends the process when the node stops. The node keeps running
     * after the job has completed.
     *
     * <pre>{@code
     * public static void main(String[] arguments) {
     *     ClusterJob.run(job, JobSettings.workers(3), arguments);
     * }
     * }</pre>
     *
     * @param settings the program's settings, which flags, variables and the configuration file override
     * @param arguments the command-line arguments of the process
     * @since 0.4.0
     */
    public static void run(Job job, JobSettings settings, String... arguments) {
        run(node -> job, settings, () -> 0, arguments);
    }

    /**
     * Runs this process as {@link #run(Job, JobSettings, String...)} does, with a job that needs its node.
     *
     * @param job builds the job, and is called once on the node's thread
     * @param records supplies the {@code records} field of this node's {@code job_status} replies
     * @since 0.4.0
     */
    public static void run(
            Function<NodeContext<?, ?>, Job> job, JobSettings settings, LongSupplier records, String... arguments) {
        var words = new ArrayList<>(List.of(arguments));
        var folder = settings.fields.dataDir.filter(
                any -> !NodeConfig.orExit(arguments).isSet(Node.DATA_DIR));
        folder.ifPresent(path -> words.addFirst(Node.DATA_DIR + "=" + path));
        Node.run(
                JobControl.class,
                (NodeContext<JobControl, Void> node) -> {
                    folder.ifPresent(any -> SettingValues.of(node).creditToProgram(Setting.DATA_DIR));
                    return console(node, job, settings, records);
                },
                words.toArray(String[]::new));
    }

    private static JobConsole console(
            NodeContext<JobControl, Void> node,
            Function<NodeContext<?, ?>, Job> job,
            JobSettings settings,
            LongSupplier records) {
        var groups = RaftGroups.embed(node);
        var launch = new ClusterLaunch(job.apply(node), settings, SettingValues.of(node));
        var jobNode = launch.embedNode(node, groups, membership(node, groups));
        var graph = graph(launch.job());
        serve(node, jobNode, graph);
        return new JobConsole(node, jobNode, graph, records);
    }

    static JobControl.JobGraphOk graph(Job job) {
        return new JobControl.JobGraphOk(job.describe(), job.toSvg());
    }

    /**
     * Returns the handle with which to inspect, rescale, suspend, save and await the job. Unlike this object, it may be used
     * from any thread. Its requests fail once this node has shut down.
     *
     * @since 0.3.0
     */
    public JobHandle handle() {
        return handle;
    }

    /**
     * Removes a node that will not come back from all Raft groups, the job's and any others. If it still has work, that is moved to other
     * nodes first. If it was a voter, a spare node is promoted in its place, if there is one. Clients can request the
     * same with <code>{"type":"remove_node","node":"n3"}</code>.
     *
     * @param id the id of a node that is, or has been, a member
     * @return a promise of the sorted ids of the remaining members, as far as this node knows. A failed outcome means
     *     that nothing was changed. After an unknown outcome the change may be incomplete; repeat the call, which is
     *     idempotent
     */
    public Promise<List<String>> remove(String id) {
        return membersAfter(membership.remove(id), id, /* isMember= */ false);
    }

    /**
     * Adds a new node, or one that was removed. It catches up as a learner, and becomes a voter if a place is free. It
     * also joins the node's other groups that have all other nodes, or are short of voters.
     * Clients can request the same with <code>{"type":"add_node","node":"n3"}</code>.
     *
     * @param id the id of the node, which must have this one among its peers unless it was a member before
     * @return a promise of the sorted ids of the members, with the same outcomes as {@link #remove}
     */
    public Promise<List<String>> add(String id) {
        return membersAfter(membership.add(id, Optional.empty()), id, /* isMember= */ true);
    }

    /**
     * Removes a node from the job's groups and adds it again as a new member. Other groups keep it. A node that starts with an empty folder does this by itself;
     * call this to make the others stop counting on the lost disk before the node is back. Clients can request the same
     * with <code>{"type":"replace_node","node":"n3"}</code>.
     *
     * @param id the id of a node that is, or has been, a member
     * @return a promise of the sorted ids of the members, with the same outcomes as {@link #remove}
     */
    public Promise<List<String>> replace(String id) {
        return membersAfter(membership.replace(id), id, /* isMember= */ true);
    }

    /** The leaders confirm a change, so this node's own copies of the groups may not have it yet. */
    private Promise<List<String>> membersAfter(Promise<MembershipAdminMessage> change, String id, boolean isMember) {
        return change.map(done -> {
            var members = new TreeSet<String>();
            for (var group : membership.list().groups()) {
                members.addAll(group.voters());
                members.addAll(group.spares());
            }
            if (isMember) {
                members.add(id);
            } else {
                members.remove(id);
            }
            return List.copyOf(members);
        });
    }

    /**
     * Moves this node's work to the other nodes by a live rescale. The node then gets no work and is not ready until it is
     * restarted, but it keeps voting. A graceful shutdown does this by itself. If no other node can take the work, the job
     * waits for one, and then recovers from its last snapshot.
     *
     * @return a promise of true when the job no longer needs this node's worker, or of false if the node cannot reach a
     *     leader
     */
    public Promise<Boolean> drain() {
        return node.drain();
    }

    /**
     * Resumes a job that was suspended, by request or after a permanent failure, from its last snapshot. If the job is
     * complete, it reopens its sources at their final positions instead, and processes whatever has been added since.
     *
     * <p>The job resumes on its desired number of workers, or on fewer until more nodes are up.
     *
     * @param request an id that is unique among all requests to this job. A request that is repeated with the same id
     *     is carried out once
     * @return a promise of {@link Answer.Done}, or of {@link Answer.Refused} if the job is neither suspended nor
     *     complete. A failed outcome means that the request was not started, for example because there is no leader.
     *     The outcome is unknown if there is no answer within a minute
     */
    public Promise<Answer> resume(String request) {
        return node.ask(new Request.Resume(request));
    }

    /**
     * Reads the state of a key from the job's last committed snapshot. Any node can answer for any key, also while the job
     * is rescaled, recovers, is suspended or has completed. The operator need not be {@linkplain Job.Flow#queryable
     * declared queryable}.
     *
     * @return a promise of the result, or of a failed outcome with one of the errors that {@link Query} lists
     */
    public <T> Promise<QueryResult<T>> query(Query<T> query) {
        return node.queries().answer(query);
    }

    /**
     * Returns the throughput and the lag of each source over all workers, in order of name. The figures are about two
     * seconds old. A node that has not heard from a leader for two heartbeat timeouts returns those of its own
     * worker.
     */
    public List<SourceStatus> sources() {
        return node.sources();
    }

    /**
     * Returns the metrics of the job over all workers, which are two to three seconds old. A node that has not heard from
     * a leader for two heartbeat timeouts returns those of its own worker.
     */
    public JobMetrics metrics() {
        return node.metrics();
    }

    /**
     * Schedules a step of this node's worker, so that it checks its sources and sinks without waiting for its next
     * poll. Call this when the enclosing service has given a source new records, or has made room in a sink. Does
     * nothing if this node runs no worker.
     */
    public void wake() {
        node.wake();
    }
}
