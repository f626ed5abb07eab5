package dev.gyre.stream.worker;

import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.exchange.Rescale;
import dev.gyre.stream.stage.PartitionReaders;
import dev.gyre.stream.stage.RoundMember;
import dev.gyre.stream.stage.SourceStage;
import dev.gyre.stream.stage.Stage;
import dev.gyre.stream.stage.Stages;
import dev.gyre.stream.time.RoundLeader;
import dev.gyre.stream.time.StageReport;
import dev.gyre.stream.time.StageReport.Input;
import dev.gyre.stream.time.TimeGroup;
import dev.gyre.stream.transport.Frame;
import dev.gyre.stream.transport.FrameOutput;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A worker's role in the {@linkplain dev.gyre.stream.time rounds} of event time. The first worker of the committed assignment
 * leads them.
 *
 * <p>The rounds continue while a rescale moves key groups, and the workers that join follow them without taking part. They
 * stop when the partitions move, because a partition on its way is in no worker's report. The commit of the rescale starts a
 * new leader, which accepts only the reports that were made after it.
 */
final class TimeParticipant {
    /** The interval at which a busy worker reports. One that runs out of work reports at once. */
    private static final long REPORT_NANOS = 5_000_000;

    /** The interval while no round has been needed, which is usual for fixed partitions. Each report wakes the leader. */
    private static final long RELAXED_REPORT_NANOS = 50_000_000;

    /** The version at a worker that is joining, and has seen no commit yet. */
    private static final long JOINING = -1;

    /** One of this worker's stages that takes part. */
    private static final class Member {
        final int group;
        final Stage stage;
        final RoundMember rounds;

        @Nullable StageReport reported;

        Member(int group, Stage stage, RoundMember rounds) {
            this.group = group;
            this.stage = stage;
            this.rounds = rounds;
        }
    }

    private record Early(int worker, Frame.TimeReport frame) {}

    private final int workerId;
    private final long generation;
    private final List<TimeGroup> groups;
    private final Stages stages;
    private final FrameOutput output;
    private final List<Member> members = new ArrayList<>();

    /** By group, its leader; empty unless this worker leads. */
    private final List<RoundLeader> leaders = new ArrayList<>();

    /** By group, the latest round that has not been applied yet. */
    private final TreeMap<Integer, Frame.TimeRound> arrived = new TreeMap<>();

    /** By group, the latest round of a leader whose commit this worker has not seen yet. */
    private final TreeMap<Integer, Frame.TimeRound> earlyRounds = new TreeMap<>();

    /** The reports of workers that have seen a commit before this one has. */
    private final List<Early> earlyReports = new ArrayList<>();

    /** The workers to which the leader sends its rounds. */
    private final SortedSet<Integer> followers = new TreeSet<>();

    private long version = JOINING;
    private int leader;
    private long nextReportNanos = Long.MIN_VALUE;
    private boolean isReportPutOff;
    private boolean hasSeenRound;
    private boolean hasCaughtUp;

    TimeParticipant(int workerId, long generation, List<TimeGroup> groups, Stages stages, FrameOutput output) {
        this.workerId = workerId;
        this.generation = generation;
        this.groups = groups;
        this.stages = stages;
        this.output = output;
        for (var stage : stages.all()) {
            var partitions = stage instanceof SourceStage source
                    ? Optional.of(source.partitions())
                    : Optional.<PartitionReaders>empty();
            groupOf(stage.plan().index())
                    .ifPresent(group -> members.add(new Member(
                            group,
                            stage,
                            new RoundMember(groups.get(group), stage.plan(), stage.chain(), partitions))));
        }
    }

    private OptionalInt groupOf(int stage) {
        return IntStream.range(0, groups.size())
                .filter(group -> groups.get(group).stages().contains(stage))
                .findFirst();
    }

    /** Returns the member for the stage of a source. */
    RoundMember of(SourceStage source) {
        return members.stream()
                .filter(member -> member.stage.equals(source))
                .findFirst()
                .orElseThrow()
                .rounds;
    }

    /** Begins the rounds among the workers of an assignment that has been committed. */
    void begin(Assignment assignment) {
        boolean isMember = assignment.workers().contains(workerId);
        version = isMember ? assignment.version() : JOINING;
        leader = assignment.workers().getFirst();
        followers.clear();
        leaders.clear();
        if (leader == workerId) {
            followers.addAll(assignment.workers());
            groups.forEach(group -> leaders.add(new RoundLeader(group, followers.size())));
        }
        for (var member : members) {
            member.rounds.changeLeader();
            member.reported = null;
        }
        var reports = List.copyOf(earlyReports);
        earlyReports.clear();
        reports.forEach(early -> receive(early.worker, early.frame));
        earlyRounds.forEach((group, early) -> arrived.merge(group, early, (known, earlier) -> later(earlier, known)));
        earlyRounds.clear();
    }

    /** Lets the workers that join in a rescale follow the rounds. Call this before any marker is sent to them. */
    void admit(Rescale rescale) {
        if (!leaders.isEmpty() && followers.addAll(rescale.to().workers())) {
            IntStream.range(0, groups.size()).forEach(this::publish);
        }
    }

    void receive(int from, Frame.TimeReport frame) {
        if (frame.version() > version) {
            earlyReports.add(new Early(from, frame));
        } else if (frame.version() == version && !leaders.isEmpty()) {
            leaders.get(groupOf(frame.report().stage()).orElseThrow()).receive(from, frame.report());
        }
    }

    void receive(Frame.TimeRound frame) {
        arrived.merge(frame.group(), frame, TimeParticipant::later);
    }

    /** The leaders before and after a rescale send on different links, so the order of arrival does not decide. */
    private static Frame.TimeRound later(Frame.TimeRound known, Frame.TimeRound next) {
        return next.version() >= known.version() ? next : known;
    }

    /**
     * Applies the rounds that have arrived, reports what has changed, and takes the leader's steps.
     *
     * @param hasWorked whether the worker has done anything in this step
     * @param isBusy whether the worker is going to be stepped again at once
     * @return whether there is more to do immediately
     */
    boolean advance(long nowNanos, boolean hasWorked, boolean isBusy) {
        if (anySource(SourceStage::isPaused)) {
            return false; // no window may fire after the snapshot that suspends the job
        }
        boolean hasNews = !arrived.isEmpty();
        for (var next = arrived.pollFirstEntry(); next != null; next = arrived.pollFirstEntry()) {
            apply(next.getValue());
        }
        if (!takesPart()) {
            return hasNews;
        }
        isReportPutOff = !hasNews && nowNanos < nextReportNanos && (hasSeenRound ? isBusy : hasWorked);
        if (!isReportPutOff) {
            nextReportNanos = nowNanos + (hasSeenRound ? REPORT_NANOS : RELAXED_REPORT_NANOS);
            members.forEach(member -> report(member, nowNanos));
        }
        for (int group = 0; group < leaders.size(); group++) {
            if (leaders.get(group).step(nowNanos)) {
                publish(group);
            }
        }
        return hasNews || !arrived.isEmpty();
    }

    private boolean takesPart() {
        return version != JOINING && !anySource(SourceStage::isMoving);
    }

    private boolean anySource(Predicate<SourceStage> condition) {
        for (var source : stages.sources()) {
            if (condition.test(source)) {
                return true;
            }
        }
        return false;
    }

    private void apply(Frame.TimeRound frame) {
        hasSeenRound = true;
        if (frame.version() > version) {
            earlyRounds.merge(frame.group(), frame, TimeParticipant::later);
        }
        for (var member : members) {
            if (member.group == frame.group()) {
                if (frame.version() == version && takesPart()) {
                    member.rounds.answer(frame.round());
                } else {
                    member.rounds.follow(frame.round());
                }
                member.stage.flushSoon();
            }
        }
    }

    private void report(Member member, long nowNanos) {
        var report = member.rounds.report(nowNanos);
        if (!report.equals(member.reported)) {
            member.reported = report;
            var frame = new Frame.TimeReport(generation, version, report);
            if (leader == workerId) {
                receive(workerId, frame);
            } else {
                output.send(leader, frame);
            }
        }
    }

    private void publish(int group) {
        var frame = new Frame.TimeRound(
                generation, version, group, leaders.get(group).round());
        for (int worker : followers) {
            if (worker == workerId) {
                receive(frame);
            } else {
                output.send(worker, frame);
            }
        }
    }

    /** Has the job find out when it has read what its sources have now. Call this at all workers, and again after a rescale. */
    void catchUp() {
        leaders.forEach(RoundLeader::catchUp);
    }

    /** Returns true once, at the leader, when the job has {@linkplain #catchUp caught up}, and at least one source may get more. */
    boolean pollCaughtUp() {
        if (hasCaughtUp || leaders.stream().noneMatch(rounds -> rounds.input() == Input.CAUGHT_UP)) {
            return false;
        }
        hasCaughtUp = leaders.stream().noneMatch(rounds -> rounds.input() == Input.BEHIND);
        return hasCaughtUp;
    }

    /** Returns when {@link #advance} is due even if nothing arrives, or {@link Long#MAX_VALUE} if it is not. */
    long wakeAt() {
        long earliest = Long.MAX_VALUE;
        if (takesPart() && !anySource(SourceStage::isPaused)) {
            earliest = isReportPutOff ? nextReportNanos : earliest;
            if (!isReportPutOff) {
                for (var member : members) {
                    earliest = Math.min(earliest, member.rounds.wakeAt());
                }
            }
            for (var rounds : leaders) {
                earliest = Math.min(earliest, rounds.wakeAt());
            }
        }
        return earliest;
    }
}
