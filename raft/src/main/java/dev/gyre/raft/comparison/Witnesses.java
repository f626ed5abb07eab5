package dev.gyre.raft.comparison;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.admin.GroupRequest;
import dev.gyre.raft.admin.GroupRequest.Past;
import dev.gyre.raft.admin.GroupRequest.Testimony;
import dev.gyre.raft.admin.Peers;
import dev.gyre.raft.engine.Checksum;
import dev.gyre.raft.membership.ReplyTimeouts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The other members of a group, which are asked for their checksums. */
final class Witnesses {
    private static final Duration TIMEOUT = Duration.ofMillis(500);

    /** The answers of the members that have given one. Release 0.5.0 answers without a testimony. */
    record Census(SortedMap<String, Optional<Testimony>> answers) {
        private Optional<Testimony> of(String member) {
            return answers.getOrDefault(member, Optional.empty());
        }

        /** Returns whether a member has answered, and is of a release that compares checksums and copies its state. */
        boolean compares(String member) {
            return of(member).isPresent();
        }

        NavigableMap<Long, Checksum> checksumsOf(String member) {
            return of(member).map(Testimony::checksums).map(Checksum::decode).orElseGet(TreeMap::new);
        }

        /** Returns the last entry about which a member need not be asked again. */
        long reachedBy(String member) {
            return answers.containsKey(member)
                    ? of(member).map(Testimony::logIndex).orElse(Long.MAX_VALUE)
                    : 0;
        }

        /** Returns whether a member has answered that it differs from others. */
        boolean hasDiverged(String member) {
            return of(member).filter(Testimony::hasDiverged).isPresent();
        }

        /** Returns what the members that have testified know of the time before their start. */
        SortedMap<String, Past> pasts() {
            var pasts = new TreeMap<String, Past>();
            answers.forEach((member, answer) -> answer.ifPresent(testimony -> pasts.put(member, testimony.past())));
            return pasts;
        }

        List<String> serving() {
            return answers.keySet().stream()
                    .filter(member -> of(member).map(Testimony::isServing).orElse(true))
                    .toList();
        }
    }

    private final String self;
    private final RaftService<?> raft;
    private final Peers peers;
    private final ReplyTimeouts timeouts;

    Witnesses(NodeContext<?, ?> node, RaftService<?> raft, Peers peers) {
        self = node.nodeId();
        this.raft = raft;
        this.peers = peers;
        timeouts = new ReplyTimeouts(node, TIMEOUT);
    }

    List<String> all() {
        return raft.status().core().membership().all().stream()
                .filter(member -> !member.equals(self))
                .toList();
    }

    /** Returns whether the given members are a majority of the voters. */
    boolean isMajority(Collection<String> members) {
        var voters = raft.status().core().membership().voters();
        return 2 * voters.stream().filter(members::contains).count() > voters.size();
    }

    /** Returns whether this member and the given ones are a majority of the voters. */
    boolean isMajorityWith(Collection<String> others) {
        var members = new ArrayList<>(others);
        members.add(self);
        return isMajority(members);
    }

    /** Sends a claim to some members. The promise does not fail. */
    Promise<Census> ask(List<String> members, GroupRequest.Claim claim) {
        var replies = members.stream()
                .map(member -> timeouts.call(member, timeout -> peers.compare(member, claim, timeout)))
                .toList();
        return Promise.all(replies).map(outcomes -> {
            var answers = new TreeMap<String, Optional<Testimony>>();
            for (int i = 0; i < members.size(); i++) {
                if (outcomes.get(i) instanceof Outcome.Ok<Optional<Testimony>>(var testimony)) {
                    answers.put(members.get(i), testimony);
                }
            }
            return new Census(answers);
        });
    }
}
