package dev.gyre.raft;

import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Service;
import dev.gyre.core.StorageException;
import dev.gyre.raft.HostMessage.HostChange;
import dev.gyre.raft.HostMessage.HostPropose;
import dev.gyre.raft.HostMessage.HostRead;
import dev.gyre.raft.HostMessage.HostTransfer;
import dev.gyre.raft.HostValue.HostPut;
import dev.gyre.raft.core.Membership;
import java.io.DataInputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A service with Raft groups that carries out client requests and reports every event to the oracle. Its signals are
 * actions.
 */
final class GroupHost implements Service<HostMessage, Runnable> {
    private static final int MAX_SNAPSHOT_DELAY_MILLIS = 100;

    private final NodeContext<HostMessage, Runnable> node;
    private final ServiceWorld world;
    private final Map<String, One> groups = new TreeMap<>();

    /** The content of a snapshot. */
    private record Image(long state, long index) {}

    /** One group at this node. */
    private final class One {
        final HostView view;
        final GroupOracle oracle;
        final RaftService<HostPut> raft;

        One(String name, HostView view, RaftGroups<Runnable> all) {
            this.view = view;
            this.oracle = world.oracle(name);
            this.raft = all.add(options(name), event -> () -> follow(event));
            readStreams();
        }

        One(String name, HostView view) {
            this.view = view;
            this.oracle = world.oracle(name);
            this.raft = RaftService.embed(node, options(name), event -> () -> follow(event));
            readStreams();
        }

        private RaftOptions<HostPut> options(String name) {
            return world.plan().options(name, node.nodeId(), node.nodeIds());
        }

        /** Returns whether snapshots are streamed, which they are in every second incarnation. */
        private boolean isStreaming() {
            return view.life % 2 == 0;
        }

        private void readStreams() {
            node.timers().after(Duration.ofMillis(20), () -> {
                if (raft.lacksUpTo().index() > 0) {
                    world.count("lacks entries");
                }
            });
            if (isStreaming()) {
                raft.restoreBy(
                        in -> {
                            var data = new DataInputStream(in);
                            return new Image(data.readLong(), data.readLong());
                        },
                        image -> {
                            restore(image.index, image.state);
                            world.count("restored from a stream");
                        });
            }
        }

        // ---- what it is told

        private void follow(RaftEvent<HostPut> event) {
            switch (event) {
                case RaftEvent.Committed<HostPut>(long index, long term, var put, boolean here) ->
                    oracle.committed(view, index, term, put.id(), here);
                case RaftEvent.ProposalFailed<HostPut>(var put, var reason) -> oracle.failed(view, put.id(), reason);
                case RaftEvent.ProposalUnknown<HostPut>(var put, var reason) -> oracle.unknown(view, put.id(), reason);
                case RaftEvent.LeaderChanged<HostPut>(var role, long term, var leader) -> world.count("role " + role);
                case RaftEvent.SnapshotRequested<HostPut>(long index) -> snapshot(index);
                case RaftEvent.RestoreSnapshot<HostPut>(long index, long term, var state) -> restore(index, state);
                case RaftEvent.MembershipChanged<HostPut>(long index, var members, boolean isSettled) ->
                    world.count(isSettled ? "members settled" : "members changed");
            }
        }

        /** Captures the state now, and may provide it later. */
        private void snapshot(long index) {
            world.count("snapshots requested");
            var state = ByteBuffer.allocate(2 * Long.BYTES + (int) (index & 63))
                    .putLong(view.state)
                    .putLong(view.index)
                    .array();
            int delay = node.random().nextInt(MAX_SNAPSHOT_DELAY_MILLIS);
            if (delay % 2 == 0) {
                give(index, state);
            } else {
                node.timers().after(Duration.ofMillis(delay), () -> give(index, state));
            }
        }

        private void give(long index, byte[] state) {
            if (!isStreaming()) {
                raft.snapshot(index, state);
                return;
            }
            raft.snapshot(index, out -> {
                        for (var part : state) {
                            out.write(part);
                        }
                    })
                    .whenDone(written -> world.count("snapshots streamed"));
        }

        private void restore(long index, byte[] bytes) {
            restore(index, ByteBuffer.wrap(bytes).getLong());
        }

        private void restore(long index, long state) {
            oracle.restored(view, index, state);
            world.count("restored");
        }

        // ---- what it does

        void propose(int count, int bytes) {
            for (int i = 0; i < count; i++) {
                var put = new HostPut(world.nextId(), "x".repeat(bytes));
                oracle.proposed(view, put.id());
                raft.propose(put);
            }
        }

        void read() {
            long mark = oracle.passed();
            view.openReads++;
            raft.read().whenDone(outcome -> {
                view.openReads--;
                switch (outcome) {
                    case Outcome.Ok<Long>(var index) -> {
                        oracle.read(view, mark, index);
                        if (raft.status().appliedIndex() < index) {
                            throw new OracleViolation(view + " reads at " + index + " behind " + raft.status());
                        }
                    }
                    case Outcome.Failed<Long> failed -> {
                        world.count("reads failed");
                        if (world.isSettled()) {
                            throw new OracleViolation(view + " serves no read at last: " + failed.error());
                        }
                    }
                    case Outcome.Unknown<Long> unknown -> throw new OracleViolation("a read is unknown: " + unknown);
                }
            });
        }

        void change(Membership target) {
            raft.changeMembership(target).whenDone(outcome -> {
                if (outcome instanceof Outcome.Ok<Membership>(var members) && !members.equals(target)) {
                    throw new OracleViolation(members + " were asked to be " + target);
                }
                world.count("change " + outcome.getClass().getSimpleName());
            });
        }

        void transfer(String target) {
            raft.transferLeadership(target)
                    .whenDone(outcome ->
                            world.count("transfer " + outcome.getClass().getSimpleName()));
        }
    }

    GroupHost(NodeContext<HostMessage, Runnable> node, ServiceWorld world) {
        this.node = node;
        this.world = world;
        int life = world.born(node.nodeId(), this);
        try {
            begin(life);
        } catch (StorageException refusal) {
            world.refused(node.nodeId());
            throw refusal;
        }
    }

    private void begin(int life) {
        var names = world.plan().groups();
        if (names.size() == 1) {
            var name = names.getFirst();
            groups.put(name, new One(name, new HostView(node.nodeId(), life)));
        } else {
            // One sync for all from the first group on, from a later one on, or never in this life.
            var all = RaftGroups.embed(node, node.random().nextInt(names.size() + 1));
            names.forEach(name -> groups.put(name, new One(name, new HostView(node.nodeId(), life), all)));
        }
    }

    /** Returns whether a group was added, which is not so if the node has refused to start. */
    boolean has(String group) {
        return groups.containsKey(group);
    }

    HostView view(String group) {
        return of(group).view;
    }

    RaftService<HostPut> raft(String group) {
        return of(group).raft;
    }

    private One of(String group) {
        var one = groups.get(group);
        if (one == null) {
            throw new IllegalArgumentException("no group " + group);
        }
        return one;
    }

    @Override
    public void step(Event<HostMessage, Runnable> event, Network<HostMessage> network) {
        switch (event) {
            case Event.Signal<HostMessage, Runnable>(var action) -> action.run();
            case Event.EndOfInput<HostMessage, Runnable> end -> {}
            case Event.Received<HostMessage, Runnable>(var message) -> take(message.payload());
        }
    }

    private void take(HostMessage message) {
        switch (message) {
            case HostPropose(var group, int count, int bytes) -> of(group).propose(count, bytes);
            case HostRead(var group, int count) -> {
                for (int i = 0; i < count; i++) {
                    of(group).read();
                }
            }
            case HostChange(var group, var voters, var learners) ->
                of(group).change(new Membership(voters, List.of(), learners));
            case HostTransfer(var group, var target) -> of(group).transfer(target);
        }
    }
}
