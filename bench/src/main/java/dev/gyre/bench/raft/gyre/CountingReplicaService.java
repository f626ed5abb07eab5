package dev.gyre.bench.raft.gyre;

import dev.gyre.bench.raft.AbstractGroupUnderTest;
import dev.gyre.bench.raft.AppliedDigest;
import dev.gyre.bench.raft.Completion;
import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Service;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.storage.EntryCodec;

/** A node that replicates operations and counts them. */
final class CountingReplicaService
        implements Service<CountingReplicaService.Command, RaftEvent<CountingReplicaService.Op>> {
    private final RaftService<Op> raft;
    private final View view;

    /** What it is told to do by the thread outside. */
    sealed interface Command {
        /** Replicate an operation. */
        record Submit(Op op) implements Command {}
    }

    /**
     * An operation, with whom to tell at the node where it was submitted.
     *
     * @param value what is replicated; not compared
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Op(byte[] value, Completion completion) {}

    /** The value alone is written. */
    static final class OpCodec implements EntryCodec<Op> {
        @Override
        public int maxBytes() {
            return DEFAULT_MAX_BYTES;
        }

        @Override
        public byte[] encode(Op op) {
            return op.value;
        }

        @Override
        public Op decode(byte[] bytes) {
            return new Op(bytes, committed -> {});
        }

        @Override
        public Op afterJourney(Op op, byte[] bytes) {
            return op; // with whom to tell
        }
    }

    /** What other threads see of the node. */
    static final class View extends AbstractGroupUnderTest.Member {
        final int number;
        volatile boolean leads;

        View(int number) {
            super(number);
            this.number = number;
        }
    }

    CountingReplicaService(NodeContext<Command, RaftEvent<Op>> node, RaftOptions<Op> options, View view) {
        this(RaftService.embed(node, options, event -> event), view);
    }

    CountingReplicaService(RaftService<Op> raft, View view) {
        this.raft = raft;
        this.view = view;
    }

    @Override
    public void step(Event<Command, RaftEvent<Op>> event, Network<Command> network) {
        switch (event) {
            case Event.Received<Command, RaftEvent<Op>>(var message) -> {
                switch (message.payload()) {
                    case Command.Submit(var op) -> raft.propose(op);
                }
            }
            case Event.Signal<Command, RaftEvent<Op>>(var signal) -> follow(signal);
            case Event.EndOfInput<Command, RaftEvent<Op>> end -> {}
        }
    }

    void follow(RaftEvent<Op> event) {
        switch (event) {
            case RaftEvent.Committed<Op>(var index, var term, var op, var here) -> {
                view.tally.apply(op.value);
                if (here) {
                    op.completion.done(true);
                }
            }
            case RaftEvent.ProposalFailed<Op>(var op, var reason) -> op.completion.done(false);
            case RaftEvent.ProposalUnknown<Op>(var op, var reason) -> op.completion.done(false);
            case RaftEvent.LeaderChanged<Op>(var role, var term, var leader) -> view.leads = role == RoleName.LEADER;
            case RaftEvent.SnapshotRequested<Op>(var index) ->
                raft.snapshot(index, view.tally.applied().toBytes());
            case RaftEvent.RestoreSnapshot<Op>(var index, var term, var state) ->
                view.tally.install(AppliedDigest.fromBytes(state));
            case RaftEvent.MembershipChanged<Op> seen -> {}
        }
    }
}
