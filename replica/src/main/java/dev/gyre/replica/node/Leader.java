package dev.gyre.replica.node;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.SimulationHooks;
import dev.gyre.core.Timer;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.comparison.HashComparison;
import dev.gyre.raft.engine.Control;
import dev.gyre.raft.engine.Engine;
import dev.gyre.raft.group.Promises;
import dev.gyre.replica.state.Entry;
import dev.gyre.replica.state.EntryFormat;
import dev.gyre.replica.state.Summary;
import dev.gyre.replica.wire.Answer;
import dev.gyre.replica.wire.Format;
import dev.gyre.replica.wire.Wire;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;

/**
 * One term of leadership, from the moment at which this member has applied all earlier terms. The leader stamps every
 * entry with the replicated time, and proposes the entries that fire timers, activate versions and compare states.
 */
final class Leader {
    /** The longest time without an entry while a timer is pending, and so the most that a full restart loses. */
    private static final long MAX_TICK_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

    /** Lets timers with similar deadlines share an entry, and paces the retries of a tick that has failed. */
    private static final long MIN_TICK_INTERVAL_NANOS = Duration.ofMillis(5).toNanos();

    private static final Duration MAINTENANCE_INTERVAL = Duration.ofSeconds(1);

    /** Short enough that a simulated run of a few seconds compares its replicas several times. */
    private static final Duration SIMULATED_HASH_INTERVAL = Duration.ofSeconds(1);

    /** Snapshots are compared after this share of the hash interval, so that a very long one still means never. */
    private static final int EARLY_COMPARISON_SHARE = 16;

    private final NodeContext<?, Runnable> node;
    private final Engine engine;
    private final Applier applier;
    private final Members members;
    private final HashComparison hashes;
    private final MemberSettings settings;
    private final Stamps stamps;
    private final Turns turns;
    private final Timer tick;
    private final Timer maintenance;

    private long tickDeadlineNanos = Long.MAX_VALUE;
    private boolean isTicking;
    private boolean isServing;
    private Promise<String> activation = Promises.ok("");
    private long lastHashNanos;
    private long lastHashIndex = -1;

    /** The number of sessions that have been proposed, and are not in the state yet. */
    private int opening;

    /** The number of {@linkplain Entry.Trial trials} that this leader has begun, and of those that have passed. */
    private long trials;

    private long passedTrials;

    Leader(
            NodeContext<?, Runnable> node,
            Engine engine,
            Applier applier,
            Members members,
            HashComparison hashes,
            MemberSettings settings,
            Stamps stamps) {
        this.node = node;
        this.engine = engine;
        this.applier = applier;
        this.members = members;
        this.hashes = hashes;
        this.settings = settings;
        this.stamps = stamps;
        turns = new Turns(node, engine.maxEntryBytes(), this::proposeTurn);
        lastHashNanos = node.nowNanos();
        tick = node.timers().after(Duration.ofNanos(MAX_TICK_INTERVAL_NANOS), this::tick);
        maintenance =
                node.timers().every(Collections.min(List.of(MAINTENANCE_INTERVAL, hashInterval())), this::maintain);
        end();
    }

    /**
     * Makes the entries that have to precede all commands, and returns a promise of the fencing token.
     *
     * <p>A group that is new, or whose log is older than the {@linkplain Format#SERVED served format}, switches to that format. It cannot wait for
     * members that are down. A new group starts with the version that its founders run, as far as they answer, because results would
     * otherwise depend on the order in which they start.
     */
    Promise<Long> prepare() {
        var summary = applier.summary();
        if (summary.uses(Format.SERVED)) {
            return lead(summary.version());
        }
        boolean isNew = summary.group() == 0;
        return Promises.andThen(members.census(), census -> {
            if (!census.outdated().isEmpty()) {
                return Promises.unavailable(RaftProblem.MEMBER_OUTDATED.problem(census.outdated()
                        + " run a release of Gyre that is too old for a group with " + node.nodeId()
                        + ": upgrade through each release in turn, or stop all nodes first. See CHANGELOG.md"));
            }
            if (isNew && !members.isMajorityWith(census.reports().keySet())) {
                return Promises.unavailable(
                        RaftProblem.MEMBER_SILENT.problem("most founders have not reported their versions"));
            }
            return Promises.andThen(
                    lead(isNew ? census.commonVersion(settings.version()) : summary.version()),
                    token -> propose(new Entry.Upgrade(census.commonFormat())).map(done -> token));
        });
    }

    private Promise<Long> lead(int version) {
        return propose(new Entry.Lead(settingsWith(version), engine.groupNumber()))
                .map(done -> applier.summary().fencingToken());
    }

    /** Starts the periodic work, once the leader has been {@linkplain #prepare prepared}. */
    void start() {
        isServing = true;
        maintenance.reset();
        scheduleTick();
    }

    void end() {
        isServing = false;
        tick.cancel();
        maintenance.cancel();
    }

    /** Stamps and proposes an entry, and returns a promise of its answer. */
    Promise<Wire> propose(Entry.Operation operation) {
        turns.flush(); // a session must not be closed ahead of its commands
        return applier.propose(stamps.stamp(operation));
    }

    Promise<Wire> open(Wire.Open request) {
        var summary = applier.summary();
        boolean evicts = summary.uses(Format.GUARANTEED_SESSIONS) && !summary.observesSessions();
        // In an earlier format, every entry that finds no room evicts a session, so such an entry must not be proposed.
        if (!summary.uses(Format.GUARANTEED_SESSIONS)
                && summary.observesSessions()
                && summary.freeSessions() <= opening) {
            return Promises.unavailable(Summary.SESSIONS_FULL);
        }
        var answer = propose(new Entry.Open(request.owner(), evicts));
        opening++;
        answer.whenDone(outcome -> opening--);
        return answer;
    }

    Promise<Wire> close(Wire.Close request) {
        return propose(new Entry.Close(request.session(), request.owner()));
    }

    /** Proposes a step of a restore. */
    Promise<Wire> restore(Control control) {
        return propose(new Entry.Restore(control));
    }

    /** Proposes commands that have been checked, in as few entries as their size allows. */
    Promise<Wire> submit(Batch<?> batch) {
        var request = batch.request();

        var parts = new ArrayList<Promise<Wire>>(1);
        var counts = new ArrayList<Integer>(1);
        var commands = request.commands();
        int from = 0;
        do {
            int to = from;
            long room = (long) engine.maxEntryBytes() - EntryFormat.OVERHEAD_BYTES;
            while (to < commands.size() && ((room -= commands.get(to).sizeBytes()) >= 0 || to == from)) {
                to++;
            }
            parts.add(turns.add(batch.entry(from, to, request.owner())));
            counts.add(to - from);
            from = to;
        } while (from < commands.size());
        return parts.size() == 1 ? parts.getFirst() : combine(parts, counts);
    }

    /**
     * Combines the replies to the parts of a request. If the outcome of a part is open, so is that of the whole.
     *
     * @param counts the number of commands in each part
     */
    private static Promise<Wire> combine(List<Promise<Wire>> parts, List<Integer> counts) {
        return Promise.all(parts).then(outcomes -> {
            var answers = new ArrayList<Answer>();
            for (int i = 0; i < parts.size(); i++) {
                switch (parts.get(i).outcome()) {
                    case Outcome.Ok<Wire>(var reply) -> answers.addAll(((Wire.Answers) reply).answers());
                    case Outcome.Failed<Wire> failed
                    when parts.size() == 1 -> {
                        return Promise.of(failed);
                    }
                    case Outcome.Failed<Wire>(var error)
                    when error.code().equals(ErrorCode.TEMPORARILY_UNAVAILABLE) ->
                        answers.addAll(Collections.nCopies(counts.get(i), new Answer.Postponed(true)));
                    case Outcome.Failed<Wire>(var error) ->
                        answers.addAll(Collections.nCopies(counts.get(i), Answer.Rejected.by(error)));
                    case Outcome.Unknown<Wire> unknown -> {
                        return Promise.of(unknown);
                    }
                }
            }
            return Promises.<Wire>ok(new Wire.Answers(answers));
        });
    }

    /** Begins a {@linkplain Entry.Trial trial} with the commands that are submitted next, if the group's format has trials. */
    void beginTrial() {
        if (isServing && applier.summary().uses(Format.POSTPONING_REFUSALS)) {
            var unused = propose(new Entry.Trial()); // without it, a refusal may merely need an operator
            trials++;
        }
    }

    private Promise<Wire> proposeTurn(Entry.Turn turn) {
        if (!isServing) {
            return Promises.unavailable(RaftProblem.NOT_LEADER.problem("the leadership has ended"));
        }
        var answers = applier.propose(stamps.stamp(turn));
        long trial = trials;
        return trial == passedTrials ? answers : Promises.andThen(answers, reply -> afterPassing(trial, reply));
    }

    private Promise<Wire> afterPassing(long trial, Wire reply) {
        if (trial <= passedTrials) {
            return Promises.ok(reply);
        }
        return propose(new Entry.Passed(applier.summary().logIndex())).then(outcome -> {
            if (outcome instanceof Outcome.Ok) {
                passedTrials = Math.max(passedTrials, trial);
                return Promises.ok(reply);
            }
            return Promise.of(outcome instanceof Outcome.Unknown ? outcome : Engine.skipped());
        });
    }

    // ---- timers

    /** Takes note that the state has changed. */
    void stateChanged() {
        if (applier.summary().nextDeadlineNanos() != tickDeadlineNanos) {
            scheduleTick();
        }
    }

    private void scheduleTick() {
        tickDeadlineNanos = applier.summary().nextDeadlineNanos();
        if (!isServing || isTicking || tickDeadlineNanos == Long.MAX_VALUE) {
            tick.cancel();
        } else {
            tick.reset(Duration.ofNanos(Math.clamp(
                    tickDeadlineNanos - stamps.timeNanos(), MIN_TICK_INTERVAL_NANOS, MAX_TICK_INTERVAL_NANOS)));
        }
    }

    private void tick() {
        isTicking = true;
        propose(new Entry.Tick()).whenDone(outcome -> {
            isTicking = false;
            scheduleTick();
        });
    }

    // ---- maintenance; whatever fails is tried again in the next round

    private void maintain() {
        var summary = applier.summary();
        if (summary.sessionTimeoutNanos() != settings.sessionTimeout().toNanos()) {
            configure(summary.version());
        }
        if (settings.version() > summary.version() || !summary.uses(Format.CURRENT)) {
            activate().whenDone(outcome -> {}); // a failure need not be reported
        }
        if ((summary.index() > lastHashIndex || hashes.isContested())
                && node.nowNanos() - lastHashNanos >= hashInterval().toNanos()) {
            proposeComparison(new Entry.Hash());
        }
    }

    private Duration hashInterval() {
        return SimulationHooks.of(node).equals(SimulationHooks.NONE)
                ? hashes.interval(settings.hashInterval())
                : Collections.min(List.of(settings.hashInterval(), SIMULATED_HASH_INTERVAL));
    }

    /** Makes all members take a snapshot. Comparing its hashes puts off the next pass for a hash. */
    void announceSnapshot(boolean yieldsHash) {
        // A single follower has nothing to compare with if the leader cannot freeze its state.
        if (yieldsHash
                && members.others().size() != 1
                && node.nowNanos() - lastHashNanos >= hashInterval().toNanos() / EARLY_COMPARISON_SHARE) {
            proposeComparison(new Entry.Snapshot(true));
        } else {
            var unused = propose(new Entry.Snapshot(false)); // without it, each member takes its snapshot alone
        }
    }

    private void proposeComparison(Entry.Operation operation) {
        lastHashNanos = node.nowNanos();
        propose(operation).whenDone(outcome -> {
            if (outcome instanceof Outcome.Ok) {
                lastHashIndex = applier.summary().index();
            }
        });
    }

    private Entry.Configure settingsWith(int version) {
        return new Entry.Configure(version, settings.sessionTimeout().toNanos());
    }

    private Promise<Wire> configure(int version) {
        return propose(settingsWith(version));
    }

    /**
     * Activates the highest program version and the highest format that all members support.
     *
     * @return a promise of what prevents a higher version. It fails if an entry is not committed.
     */
    Promise<String> activate() {
        if (activation.isDone()) {
            activation = Promises.andThen(members.census(), census -> {
                int version = census.commonVersion(settings.version());
                boolean isDue = isServing
                        && census.silent().isEmpty()
                        && version > applier.summary().version();
                if (isServing && !applier.summary().uses(census.commonFormat())) {
                    var unused = propose(new Entry.Upgrade(census.commonFormat())); // the next round repeats it
                }
                Promise<?> activated = isDue ? configure(version) : Promises.ok(true);
                return activated.map(done -> obstacleIn(census, version));
            });
        }
        return activation;
    }

    private String obstacleIn(Members.Census census, int version) {
        var versions = new TreeMap<String, Integer>();
        census.reports().forEach((member, report) -> versions.put(member, report.version()));
        versions.put(node.nodeId(), settings.version());
        boolean areAllEqual = versions.values().stream().allMatch(other -> other == version);
        if (areAllEqual && !census.silent().isEmpty()) {
            return String.join(", ", census.silent()) + " did not report a version in time: retry if that member is"
                    + " busy, start it if it is down, or remove it if it is gone";
        }
        return "the members announce the versions " + versions + ": upgrade every member";
    }
}
