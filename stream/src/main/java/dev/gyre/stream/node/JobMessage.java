package dev.gyre.stream.node;

import dev.gyre.core.Requires;
import dev.gyre.core.Role;
import dev.gyre.core.link.LinkMessage;
import dev.gyre.stream.control.Announcement;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.control.Observation;
import dev.gyre.stream.control.Report;
import dev.gyre.stream.control.Request;
import dev.gyre.stream.control.Solicitation;
import dev.gyre.stream.monitor.MetricsReport;
import dev.gyre.stream.transport.Frame;
import java.util.Optional;

/** The messages that the nodes of a job exchange, and the general form of client requests. */
public sealed interface JobMessage {
    /** Returns the role for a message without an annotation: that of {@link Asked} depends on what it asks for. */
    static Role roleOf(JobMessage message) {
        if (message instanceof Asked(var request)) {
            return request instanceof Request.Status ? Role.READ : Role.ADMIN;
        }
        return Role.MEMBER;
    }

    /** A frame for the receiver's worker from worker {@code from}, sent without a link. */
    @Requires(Role.MEMBER)
    record Framed(int from, Frame frame) implements JobMessage {}

    /** A message of the link between two nodes, which carries their workers' frames reliably. */
    @Requires(Role.MEMBER)
    record Linked(LinkMessage link) implements JobMessage {}

    /**
     * A worker's report to the coordinator. Nodes other than the leader ignore it.
     *
     * @param sources with a heartbeat in a cluster, the worker's metrics
     */
    @Requires(Role.MEMBER)
    record Reported(int worker, Report report, Optional<MetricsReport> sources) implements JobMessage {}

    /** A worker's observation for the coordinator. Nodes other than the leader ignore it. */
    @Requires(Role.MEMBER)
    record Observed(int worker, Observation observation) implements JobMessage {}

    /** A worker's announcement for the coordinator. Nodes other than the leader ignore it. */
    @Requires(Role.MEMBER)
    record Announced(int worker, Announcement announcement) implements JobMessage {}

    /**
     * The coordinator's request to repeat all reports that are still valid, with its notice for the status.
     *
     * @param sources in a cluster, the metrics of all workers, for the receiver's status
     */
    @Requires(Role.MEMBER)
    record Solicited(Solicitation solicitation, Optional<String> notice, Optional<MetricsReport> sources)
            implements JobMessage {}

    /** A client's request. {@link Request.Status} requires the read role, and all others the admin role. */
    record Asked(Request request) implements JobMessage {}

    /** A message for one of the named jobs of a node. It requires the role of its content. */
    record ForJob(String job, JobMessage request) implements JobMessage, JobRouter.Envelope {}

    /** A client's request for a savepoint in a new folder, given as an absolute path on the receiver's machine. */
    @Requires(Role.ADMIN)
    record JobSavepoint(String folder) implements JobMessage {}

    /**
     * A lease on a snapshot that the sender is copying. The leader does not retire the snapshot while the lease lasts.
     */
    @Requires(Role.MEMBER)
    record JobSnapshotInUse(long snapshot) implements JobMessage {}

    /** The reply to {@link Asked} or {@link JobSavepoint}. */
    record Answered(Answer answer) implements JobMessage {}

    /** A wake-up that a node sends to itself when work on another thread, such as a file write, has finished. */
    @Requires(Role.MEMBER)
    record Woken() implements JobMessage {}
}
