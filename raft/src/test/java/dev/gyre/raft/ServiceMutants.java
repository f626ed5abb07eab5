package dev.gyre.raft;

import java.util.List;

/**
 * Bugs of the service around the core.
 *
 * <p><b>One that is none:</b> to tell the core that its snapshot is taken before {@link LogWriter} has synced it. The core then counts its own log as durable
 * up to there; but a snapshot is of what was given out to apply, which is committed, so nothing more becomes so by that, and acknowledgements wait for
 * the write itself ({@link DeferredSends}). It forgets those entries in memory; on the disk their segments go when the snapshot is durable, which is {@code
 * RaftLog}'s own knowledge, as it is which older snapshot it must keep. It offers the snapshot to others; but content is read by the name that it gets
 * when it is durable, and until then nothing is sent and the chunk is tried again. A crash leaves the older snapshot and the entries.
 */
final class ServiceMutants {
    static final List<Mutant> ALL = List.of(
            new Mutant(
                    "promises leave before the sync",
                    "DeferredSends",
                    "if (afterToken <= durableToken) {",
                    "if (true) {"),
            new Mutant(
                    "copies of forwards are taken",
                    "ForwardedProposalDeduplicator",
                    "window.isNew(proposal.ticket())",
                    "window.isNew(proposal.ticket()) || true"),
            new Mutant(
                    "durable is told before the sync",
                    "Group",
                    "disk.write(output.write().get());",
                    "output.write().ifPresent(write -> { disk.write(write); part.signal(() -> step(new"
                            + " Input.Persisted<>(write.token()))); });"),
            new Mutant(
                    "failed is told by whoever led the term",
                    "ForwardedProposalDeduplicator",
                    "return term > ledTerm && term < currentTerm;",
                    "return term < currentTerm;"),
            new Mutant(
                    "proposals of others are here",
                    "ProposalRouter",
                    "return closed != null;",
                    "return closed != null || !proposal.origin().equals(self);"),
            new Mutant("nothing is here", "ApplyAndEventQueue", "proposals.get().isOwn(proposal)", "false"),
            new Mutant(
                    "read before the events before it are taken",
                    "ApplyAndEventQueue",
                    "if (sent == 0) {",
                    "if (true) {"),
            new Mutant(
                    "read that nobody confirmed",
                    "Group",
                    "reads.flush(ticket -> step(new Input.Read<>(ticket)));",
                    "reads.flush(ticket -> decided(new ReadOutcome.Ready(ticket, delivery.index())));"),
            new Mutant("read that failed is forgotten", "PendingReads", "waiting.addAll(reads);", ""),
            new Mutant(
                    "late reads are never given up",
                    "PendingReads",
                    "read.deadlineNanos - nowNanos <= 0",
                    "read.deadlineNanos == 0"),
            new Mutant(
                    "a restored state is not told",
                    "ApplyAndEventQueue",
                    "Objects.requireNonNull(restored.loaded).run();",
                    ""),
            new Mutant(
                    "a forwarded one that is late has failed",
                    "ProposalRouter",
                    "return one.stage == Stage.WAITING\n",
                    "return one.stage != Stage.APPENDED\n"),
            new Mutant(
                    "an appended one that is late has failed",
                    "ProposalRouter",
                    "return one.stage == Stage.WAITING\n",
                    "return one.stage != Stage.FORWARDED\n"),
            new Mutant(
                    "tickets begin anew with each life",
                    "ProposalRouter",
                    "new OpenProposals<>(1 + (node.random().nextLong(1L << 30) << 20))",
                    "new OpenProposals<>(1)"),
            new Mutant("all lives are one", "ProposalRouter", "node.random().nextLong(1L << 53)", "1"),
            new Mutant(
                    "forwarded each turn",
                    "ProposalRouter",
                    "        queue.clear();\n        counters",
                    "        counters"),
            new Mutant("the journal is not put back", "storage/JournalRecovery", "index.putBack(name, file);", ""),
            new Mutant("groups share files", "storage/Journal", "group + \".\"", "\"raft.\""),
            new Mutant(
                    "groups share heartbeats",
                    "GroupMultiplexer",
                    "all.forEach(beat -> received(src, beat))",
                    "all.forEach(beat -> groups.values().iterator().next().received(src, ofGroup(beat)))"),
            new Mutant(
                    "failed because a snapshot came",
                    "ProposalRouter",
                    "new RaftEvent.ProposalUnknown<>(value, SNAPSHOT_CAME)",
                    "new RaftEvent.ProposalFailed<>(value, SNAPSHOT_CAME)"),
            new Mutant(
                    "a snapshot's files are named with the prefix twice",
                    "storage/SnapshotFiles",
                    "storage.rename(one.part.name(), ",
                    "storage.rename(one.part.file().name(), "),
            new Mutant(
                    "a snapshot is wanted of what is in the log",
                    "core/ReplicaLogState",
                    "if (appliedBytes - wantedForBytes > compaction",
                    "if (log.bytes() - coveredBytes - wantedForBytes > compaction"),
            new Mutant(
                    "entries go on from before a restored state",
                    "Group",
                    "delivery.restore(output.restore().get());\n        }\n        delivery.entries(output.committed());",
                    "}\n delivery.entries(output.committed());\n output.restore().ifPresent(delivery::restore);"),
            new Mutant(
                    "entries are told while a state is still read",
                    "ApplyAndEventQueue",
                    "&& !isLoading(items.getFirst())) {",
                    "&& (!isLoading(items.getFirst()) || items.add(items.removeFirst()) &&"
                            + " !isLoading(items.getFirst()))) {"),
            new Mutant(
                    "a snapshot counts before it is written",
                    "storage/SnapshotFiles",
                    "one -> one.part.file().sync()",
                    "one -> Promise.of(new Outcome.Ok<>(new Storage.Synced()))"),
            new Mutant(
                    "forwarded in one term and taken in another",
                    "ProposalRouter",
                    "leadership.role() == RoleName.LEADER && leadership.term() == forward.term();",
                    "leadership.role() == RoleName.LEADER;"),
            new Mutant(
                    "failed is told by whoever led the term in an earlier life",
                    "ProposalRouter",
                    "new ForwardedProposalDeduplicator<>(storedTerm)",
                    "new ForwardedProposalDeduplicator<>(0)"),
            new Mutant(
                    "a round's last entry is left out",
                    "ApplyAndEventQueue",
                    "return list.next == list.entries.size();",
                    "list.next += sent >= max ? 1 : 0;\n        return list.next >= list.entries.size();"),
            new Mutant(
                    "a new term does not decide what was handed on before",
                    "ApplyAndEventQueue",
                    "proposals.get().passedTerm(lastTerm);",
                    ""),
            new Mutant(
                    "what was handed on in this term is decided by its first entry",
                    "ProposalRouter",
                    "one.stage == Stage.FORWARDED && one.term < term",
                    "one.stage == Stage.FORWARDED && one.term <= term"),
            new Mutant(
                    "what a snapshot may have in it has failed",
                    "ProposalRouter",
                    "closed.mayBeInSnapshot",
                    "closed == null"),
            new Mutant(
                    "leaders of another group are followed",
                    "GroupIdentityCheck",
                    "stranger(src, other);\n        return false;",
                    "return true;"),
            new Mutant("votes though its log is gone", "Standing", "if (isEmpty && !options", "if (false && !options"),
            new Mutant(
                    "others without a log count as witnesses",
                    "Inquiry",
                    "answer.number == null || answer.number != number",
                    "answer.number != null && answer.number != number"),
            new Mutant(
                    "votes before it knows who counts on its vote",
                    "Inquiry",
                    " || !unanswered(members).isEmpty()",
                    ""));

    private ServiceMutants() {}
}
