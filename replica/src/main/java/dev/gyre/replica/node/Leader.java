package dev.gyre.replica.node;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Timer;
import dev.gyre.raft.RaftService;
import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.replica.state.Entry;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * One term of leadership, from the moment at which this member has applied all earlier terms. The leader stamps every
 * entry with the replicated time, and proposes the entries that fire timers, activate versions and compare states.
 */
final class Leader {
    /** The longest time without an entry while a timer is pending, and so the most time that a failover loses. */
    private static final long MAX_TICK_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

    /** Lets timers with similar deadlines share an entry, and paces the retries of a tick that has failed. */
    private static final long MIN_TICK_INTERVAL_NANOS = Duration.ofMillis(5).toNanos();

    private static final Duration MAINTENANCE_INTERVAL = Duration.ofSeconds(1);
    private static final Duration VERSION_TIMEOUT = Duration.ofMillis(500);

    private final NodeContext<ReplicaProtocol, Runnable> node;
    private final RaftService<Entry> raft;
    private final Applier applier;
    private final HashComparison hashes;
    private final MemberSettings settings;
    private final long term;
    private final long group;
    private final LeaderClock clock;
    private final Timer tick;
    private final Timer maintenance;
    private long tickDeadlineNanos = Long.MAX_VALUE;
    private boolean isTicking;
    private boolean isEnded;
    private Promise<?> activation = Promise.of(new Outcome.Ok<>(true));
    private long lastHashNanos;
    private long lastHashIndex = -1;

    Leader(
            NodeContext<ReplicaProtocol, Runnable> node,
            RaftService<Entry> raft,
            Applier applier,
            HashComparison hashes,
            MemberSettings settings,
            long term) {
        this.node = node;
        this.raft = raft;
        this.applier = applier;
        this.hashes = hashes;
        this.settings = settings;
        this.term = term;
        var summary = applier.summary();
        group = summary.group() != 0 ? summary.group() : node.random().nextLong(1, 1L << 53);
        clock = new LeaderClock(node, summary.timeNanos());
        lastHashNanos = node.nowNanos();
        tick = node.timers().after(Duration.ofNanos(MAX_TICK_INTERVAL_NANOS), this::tick);
        maintenance =
                node.timers().every(Collections.min(List.of(MAINTENANCE_INTERVAL, hashes.interval())), this::maintain);
        scheduleTick();
    }

    long term() {
        return term;
    }

    void end() {
        isEnded = true;
        clock.stop();
        tick.cancel();
        maintenance.cancel();
    }

    /** Stamps and proposes an entry, and returns a promise of its answer. */
    Promise<ReplicaProtocol> propose(Entry.Operation operation) {
        return applier.propose(new Entry(group, term, clock.timeNanos(), operation));
    }

    /** Proposes a client's command, after trying to activate its version if that is necessary. */
    Promise<ReplicaProtocol> submit(Entry.Command command) {
        return command.version() > applier.summary().version()
                ? activateVersion().then(done -> propose(command))
                : propose(command);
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
        if (isEnded || isTicking || tickDeadlineNanos == Long.MAX_VALUE) {
            tick.cancel();
        } else {
            tick.reset(Duration.ofNanos(Math.clamp(
                    tickDeadlineNanos - clock.timeNanos(), MIN_TICK_INTERVAL_NANOS, MAX_TICK_INTERVAL_NANOS)));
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
        activateVersion();
        if (summary.index() > lastHashIndex
                && node.nowNanos() - lastHashNanos >= hashes.interval().toNanos()) {
            lastHashNanos = node.nowNanos();
            propose(new Entry.Hash()).whenDone(outcome -> {
                if (outcome instanceof Outcome.Ok) {
                    lastHashIndex = applier.summary().index();
                }
            });
        }
    }

    private Promise<ReplicaProtocol> configure(int version) {
        return propose(new Entry.Configure(version, settings.sessionTimeout().toNanos()));
    }

    /** Asks all members for their versions, and activates the lowest if it is new. */
    private Promise<?> activateVersion() {
        if (activation.isDone() && settings.version() > applier.summary().version()) {
            var questions = raft.status().core().membership().all().stream()
                    .filter(member -> !member.equals(node.nodeId()))
                    .map(member -> node.network().rpc(member, new ReplicaProtocol.ProgramVersion(), VERSION_TIMEOUT))
                    .toList();
            activation = Promise.all(questions).then(answers -> {
                int common =
                        answers.orThrow().stream().mapToInt(Leader::versionIn).reduce(settings.version(), Math::min);
                return common > applier.summary().version()
                        ? configure(common)
                        : Promise.of(new Outcome.Ok<>(new ReplicaProtocol.ProgramVersionOk(common)));
            });
        }
        return activation;
    }

    /** Returns the version in a member's answer, or 0 if it has not answered. */
    private static int versionIn(Outcome<ReplicaProtocol> answer) {
        return answer instanceof Outcome.Ok<ReplicaProtocol>(ReplicaProtocol.ProgramVersionOk(int version))
                ? version
                : 0;
    }
}
