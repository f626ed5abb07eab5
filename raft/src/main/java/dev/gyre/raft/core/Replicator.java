package dev.gyre.raft.core;

import java.util.List;

/** Sends a leader's log to its members, as fast as their windows allow (thesis §3.5, §10.2.1). */
final class Replicator<E> {
    private final RoleContext<E> node;
    private final ProgressTracker peers;

    Replicator(RoleContext<E> node, ProgressTracker peers) {
        this.node = node;
        this.peers = peers;
    }

    /** Sends everything that may be sent now. */
    void send() {
        long last = lastToSend();
        for (var progress : peers.all()) {
            if (!progress.member().equals(node.id())) {
                sendTo(progress, Math.min(last, progress.removalIndex()));
            }
        }
    }

    /**
     * Others vote for an entry by storing it, so it is sent before it is durable here. Who decides alone waits for its own storage first: the others can do nothing before that,
     * and hear with the entry that it is committed, where they would have to answer before they are told.
     */
    private long lastToSend() {
        return node.isAlone()
                ? node.replica().commitIndex()
                : node.replica().log().lastIndex();
    }

    private void sendTo(Progress progress, long last) {
        while (progress.maySend() && (progress.mode() != Progress.Mode.REPLICATE || progress.nextIndex() <= last)) {
            if (progress.nextIndex() - 1 < node.replica().log().base().index()) {
                if (progress.isRemoved()) {
                    return; // a snapshot may contain entries from after the removal
                }
                sendChunk(progress);
            } else if (progress.mode() == Progress.Mode.SNAPSHOT) {
                // A late acknowledgement showed that the log has what it needs after all.
                progress.probe(progress.nextIndex());
            } else {
                sendEntries(progress, last);
            }
        }
        long untold = progress.untoldCommitIndex(node.replica().commitIndex());
        if (untold != 0) {
            heartbeat(progress, 0);
        }
    }

    private void sendEntries(Progress progress, long end) {
        var replica = node.replica();
        var log = replica.log();
        long first = progress.nextIndex();
        long last = first > end
                ? first - 1
                : Math.min(end, log.batchEnd(first, node.settings().limits().maxBatchBytes()));
        long size = progress.mode() == Progress.Mode.REPLICATE ? log.bytesOf(first, last) : 0;
        sendAppend(progress, first - 1, log.slice(first, last));
        progress.sent(last, size, replica.commitIndex(), node.now());
    }

    private void sendAppend(Progress progress, long previousIndex, List<Entry<E>> entries) {
        var replica = node.replica();
        var previous = new Position(previousIndex, replica.log().termAt(previousIndex));
        node.sendNow(new Message.AppendEntries<>(
                node.id(), progress.member(), node.term(), previous, replica.commitIndex(), entries));
    }

    /** Sends an empty append by which a removed node that has the entry of its removal learns that it is committed. */
    void confirmRemoval(Progress progress) {
        if (node.replica().log().knows(progress.removalIndex())) {
            sendAppend(progress, progress.removalIndex(), List.of());
        }
    }

    private void sendChunk(Progress progress) {
        var transfer = progress.transfer();
        if (transfer == null
                || transfer.snapshot().last().index()
                        < node.replica().log().base().index()) {
            transfer = new SnapshotTransfer(
                    node.replica().snapshot(), node.settings().compaction().chunkBytes());
            progress.startSnapshot(transfer);
        }
        if (!transfer.isUnderWay()) {
            progress.await(node.now());
        }
        node.output().sendChunk(transfer.send(node.id(), progress.member(), node.term()));
    }

    /** Says that this node leads; and finds out whether something was lost. */
    void heartbeats(long round) {
        long patience = node.settings().timing().electionTimeoutMinNanos();
        for (var progress : peers.all()) {
            if (!progress.member().equals(node.id())) {
                heartbeat(progress, round);
                if (progress.isStuck(node.now(), patience)) {
                    askAgain(progress);
                }
            }
        }
    }

    /**
     * A member that does not acknowledge what it was sent has not got it, or its disk is slow. So nothing is sent again but the question: an append without entries, behind
     * all that were sent. It is refused at once where some are missing, and else answered when the disk is done.
     */
    private void askAgain(Progress progress) {
        var log = node.replica().log();
        long previous = progress.nextIndex() - 1;
        var transfer = progress.transfer();
        if (transfer != null) {
            progress.await(node.now());
            node.output().sendChunk(transfer.probe(node.id(), progress.member(), node.term()));
        } else if (log.knows(previous)) {
            progress.await(node.now());
            sendAppend(progress, previous, List.of());
        } else {
            progress.probe(progress.matchIndex() + 1);
        }
    }

    private void heartbeat(Progress progress, long round) {
        long known = Math.min(node.replica().commitIndex(), progress.matchIndex());
        progress.toldCommitIndex(known);
        progress.asked(round);
        node.sendNow(new Message.Heartbeat<>(node.id(), progress.member(), node.term(), known, round));
    }

    /** A member refused an append: go back to where the two logs may be equal (§3.5). */
    void refused(Progress progress, Message.AppendReject<E> reject) {
        if (!progress.isRefusalCurrent(reject.previousIndex())) {
            return;
        }
        progress.probe(Math.min(sharedUpTo(reject.hint()) + 1, reject.previousIndex()));
    }

    private long sharedUpTo(Position hint) {
        var log = node.replica().log();
        return hint.index() < log.base().index()
                ? hint.index()
                : log.lastAtMost(hint.index(), hint.term()).index();
    }

    /** A member's storage lost what is behind {@code last}: it is asked anew what it has. What was committed on its word stays committed. */
    void lost(Progress progress, Position last) {
        if (progress.mode() != Progress.Mode.SNAPSHOT) {
            progress.forget();
            progress.probe(sharedUpTo(last) + 1);
        }
    }
}
