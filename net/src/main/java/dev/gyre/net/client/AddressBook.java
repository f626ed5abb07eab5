package dev.gyre.net.client;

import dev.gyre.net.Address;
import dev.gyre.net.client.MemberList.Member;
import dev.gyre.net.gateway.ClientProtocol;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The addresses of a client in the order in which it visits them: first those that it was given, which stay, and then
 * at most {@link ClientProtocol#MAX_MEMBERS} that it has learned. Not thread-safe.
 */
final class AddressBook {
    /** One address, with a connection for each of its IP addresses. */
    static final class Target {
        final Address address;

        /** The id of the member for which the address was learned, or null if it was given. */
        final @Nullable String memberId;

        /** The least recently chosen connection comes first. */
        final SequencedMap<InetAddress, NodeConnection> connections = new LinkedHashMap<>();

        /** Whether a lookup for the next request is in progress. */
        boolean isResolving;

        /** Whether a lookup for a probe in the background is in progress. */
        boolean isIdentifying;

        /** The earliest time for the next probe in the background. */
        long nextProbeNanos = System.nanoTime();

        Target(Address address, @Nullable String memberId) {
            this.address = address;
            this.memberId = memberId;
        }

        boolean isLearned() {
            return memberId != null;
        }

        /** Returns whether requests may wait for this address. A learned one must first prove to be reachable. */
        boolean isEligible() {
            return !isLearned() || connections.values().stream().anyMatch(NodeConnection::isConnected);
        }

        /** Returns whether this is known to be an address of a node. */
        boolean leadsTo(String nodeId) {
            return nodeId.equals(memberId)
                    || connections.values().stream()
                            .anyMatch(connection -> connection.nodeId().equals(nodeId));
        }

        private boolean isOf(Member member) {
            return member.address().equals(address) && (memberId == null || memberId.equals(member.id()));
        }
    }

    private final List<Target> targets = new ArrayList<>();
    private int next;

    AddressBook(List<Address> given) {
        given.forEach(address -> targets.add(new Target(address, null)));
    }

    Stream<Target> targets() {
        return targets.stream();
    }

    boolean contains(Target target) {
        return targets.contains(target);
    }

    /** Returns the next {@linkplain Target#isEligible eligible} address, and passes those before it to a consumer. */
    Target next(Consumer<Target> skipped) {
        while (true) {
            next %= targets.size();
            var target = targets.get(next++);
            if (target.isEligible()) {
                return target;
            }
            skipped.accept(target);
        }
    }

    /** Adds the members that are new, and returns the oldest other addresses, which were removed to make room. */
    List<Target> add(List<Member> members) {
        for (var member : members) {
            if (targets().noneMatch(known -> known.isOf(member))) {
                targets.add(new Target(member.address(), member.id()));
            }
        }
        long excess = targets().filter(Target::isLearned).count() - ClientProtocol.MAX_MEMBERS;
        return removeOthers(members, Math.max(0, excess));
    }

    /** Removes and returns the learned addresses that are not among the members. */
    List<Target> retain(List<Member> members) {
        return removeOthers(members, Long.MAX_VALUE);
    }

    private List<Target> removeOthers(List<Member> members, long limit) {
        var removed = targets()
                .filter(target -> target.isLearned() && members.stream().noneMatch(target::isOf))
                .limit(limit)
                .toList();
        targets.removeAll(removed);
        return removed;
    }
}
