package dev.gyre.replica.node;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.codec.Components;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.group.Promises;
import dev.gyre.raft.membership.ReplyTimeouts;
import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.replica.wire.Format;
import dev.gyre.replica.wire.Wire;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The way to the other members of a group. */
final class Members {
    private static final Duration PROBE_TIMEOUT = Duration.ofMillis(500);

    /** A member that has missed a probe this recently is probably still down. */
    private static final long SILENCE_NANOS = Duration.ofSeconds(10).toNanos();

    /**
     * What the other members have reported.
     *
     * @param silent those without a report
     * @param outdated those among the silent ones whose answer shows that they cannot read the {@linkplain Format#SERVED served format}
     */
    record Census(SortedMap<String, Wire.Report> reports, List<String> silent, List<String> outdated) {
        /** Returns the highest version that this member and all that have answered support. */
        int commonVersion(int own) {
            return reports.values().stream().mapToInt(Wire.Report::version).reduce(own, Math::min);
        }

        /** Returns the newest format that all members are known to read. */
        int commonFormat() {
            return silent.isEmpty() && reports.values().stream().allMatch(report -> report.reads(Format.CURRENT))
                    ? Format.CURRENT
                    : Format.SERVED;
        }
    }

    private final NodeContext<ReplicaProtocol, Runnable> node;
    private final Network<Wire> network;
    private final RaftService<?> raft;
    private final String group;
    private final ReplyTimeouts probeTimeouts;

    /** The members that have not answered their last probe, with the time at which it timed out. */
    private final TreeMap<String, Long> silentSinceNanos = new TreeMap<>();

    /** @param group the name of the group in requests */
    Members(NodeContext<ReplicaProtocol, Runnable> node, RaftService<?> raft, String group) {
        this.node = node;
        this.network = node.networkFor(Wire.class);
        this.raft = raft;
        this.group = group;
        this.probeTimeouts = new ReplyTimeouts(node, PROBE_TIMEOUT);
    }

    List<String> others() {
        return raft.status().core().membership().all().stream()
                .filter(member -> !member.equals(node.nodeId()))
                .toList();
    }

    /** Returns whether this member and the given ones are a majority of the voters. */
    boolean isMajorityWith(Collection<String> others) {
        var voters = raft.status().core().membership().voters();
        long count = voters.stream()
                .filter(voter -> voter.equals(node.nodeId()) || others.contains(voter))
                .count();
        return 2 * count > voters.size();
    }

    /** Sends a message of the public protocol that has no reply. */
    void send(String member, ReplicaProtocol message) {
        if (group.equals(Wire.MAIN)) {
            node.network().send(member, message);
        } else {
            network.send(member, new Wire.InGroup(group, message));
        }
    }

    Promise<Wire> call(String member, Wire.Request request, Duration timeout) {
        return network.rpc(member, request, timeout);
    }

    /** Asks all other members about their machines. The promise does not fail. */
    Promise<Census> census() {
        return census(true);
    }

    /** Works like {@link #census()}, but does not wait for a member that has just missed a probe, until it has answered another. */
    Promise<Census> censusOfResponsive() {
        return census(false);
    }

    private Promise<Wire> probe(String member, boolean waitsIfSilent) {
        var answer = probeTimeouts.call(member, timeout -> call(member, new Wire.Probe(group), timeout));
        answer.whenDone(outcome -> {
            if (outcome instanceof Outcome.Unknown) {
                silentSinceNanos.put(member, node.nowNanos());
            } else {
                silentSinceNanos.remove(member);
            }
        });
        return waitsIfSilent || !silentSinceNanos.containsKey(member)
                ? answer
                : Promises.unavailable(RaftProblem.MEMBER_SILENT.problem(member + " has missed its last probe"));
    }

    private Promise<Census> census(boolean waitsForSilent) {
        var others = others();
        silentSinceNanos.values().removeIf(sinceNanos -> node.nowNanos() - sinceNanos > SILENCE_NANOS);
        var answers =
                others.stream().map(member -> probe(member, waitsForSilent)).toList();
        return Promise.all(answers).map(outcomes -> {
            var reports = new TreeMap<String, Wire.Report>();
            var outdated = new ArrayList<String>();
            for (int i = 0; i < others.size(); i++) {
                if (isOutdated(outcomes.get(i))) {
                    outdated.add(others.get(i));
                } else if (outcomes.get(i) instanceof Outcome.Ok<Wire>(Wire.Report report)) {
                    reports.put(others.get(i), report);
                }
            }
            var silent = others.stream().filter(member -> !reports.containsKey(member));
            return new Census(reports, silent.toList(), outdated);
        });
    }

    /** Answers a {@link Wire.Describe}. The promise does not fail. */
    Promise<Wire> describe(Components own, boolean asksOthers) {
        var answers = (asksOthers ? others() : List.<String>of())
                .stream()
                        .map(member ->
                                probeTimeouts.call(member, timeout -> call(member, new Wire.Describe(group), timeout)))
                        .toList();
        return Promise.all(answers).map(outcomes -> {
            var programs = new LinkedHashSet<>(List.of(own));
            for (var outcome : outcomes) {
                if (outcome instanceof Outcome.Ok<Wire>(Wire.Described(var others))) {
                    programs.addAll(others);
                }
            }
            return new Wire.Described(List.copyOf(programs));
        });
    }

    private static boolean isOutdated(Outcome<Wire> answer) {
        return answer instanceof Outcome.Failed<Wire>(var error)
                ? error.code().equals(ErrorCode.NOT_SUPPORTED)
                : answer instanceof Outcome.Ok<Wire>(Wire.Report report) && !report.reads(Format.SERVED);
    }
}
