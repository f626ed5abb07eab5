package dev.gyre.raft;

import java.util.List;

/**
 * Bugs to plant in the service that drives the core.
 *
 * <p>One plausible mutant is missing because it is not a bug: reporting a snapshot to the core before {@code LogWriter}
 * has synced it. The core then counts its log as durable up to the snapshot, but those entries are already committed,
 * and acknowledgements wait for the write itself. It drops the entries from memory, but {@code RaftLog} keeps their
 * segments and the older snapshot until the new one is durable. It offers the snapshot to followers, but its content
 * cannot be read until then, so the chunk is retried. A crash leaves the older snapshot and the entries.
 */
final class ServiceMutants {
    private static final List<Mutant> ALL = List.of(
            new Mutant(
                    "duplicates of forwarded proposals are accepted",
                    "proposal/ForwardDeduplicator",
                    "window.isNew(proposal.ticket())",
                    "window.isNew(proposal.ticket()) || true"),
            new Mutant(
                    "acknowledgements are sent before the sync",
                    "group/DeferredSends",
                    "if (afterToken <= durableToken) {",
                    "if (true) {"),
            new Mutant(
                    "a write is reported durable before the sync",
                    "group/Group",
                    "shared.diskBudget().spend(logWriter.write(output.write().get()));",
                    "output.write().ifPresent(write -> { logWriter.write(write); loop.signal(() -> step(new"
                            + " Input.Persisted<>(write.token()))); });"),
            new Mutant(
                    "a former leader of the term reports a failure",
                    "proposal/ForwardDeduplicator",
                    "return term > ledTerm && term < currentTerm;",
                    "return term < currentTerm;"),
            new Mutant(
                    "proposals of other nodes count as local",
                    "proposal/ProposalRouter",
                    "return closed == null ? null : closed.proposer;",
                    "return closed != null ? closed.proposer : isLocal(proposal) ? null : Proposer.BY_EVENTS;"),
            new Mutant(
                    "no proposal counts as local", "apply/ApplyQueue", "listener.claim(proposal)", "(Proposer) null"),
            new Mutant("a read overtakes unprocessed events", "apply/ApplyQueue", "if (sent == 0) {", "if (true) {"),
            new Mutant(
                    "a read is served without confirmation",
                    "group/Group",
                    "reads.flush(ticket -> step(new Input.Read<>(ticket)));",
                    "reads.flush(ticket -> readDecided(new ReadOutcome.Ready(ticket, applyQueue.appliedIndex())));"),
            new Mutant("a rejected read is not retried", "apply/PendingReads", "waiting.addAll(reads);", ""),
            new Mutant(
                    "reads never time out",
                    "apply/PendingReads",
                    "read.deadlineNanos - nowNanos <= 0",
                    "read.deadlineNanos == 0"),
            new Mutant(
                    "a restored state is not delivered",
                    "apply/ApplyQueue",
                    "Objects.requireNonNull(restore.delivery).run();",
                    ""),
            new Mutant(
                    "a forwarded proposal that times out has failed",
                    "proposal/ProposalRouter",
                    "return one.stage == Stage.WAITING\n",
                    "return one.stage != Stage.APPENDED\n"),
            new Mutant(
                    "an appended proposal that times out has failed",
                    "proposal/ProposalRouter",
                    "return one.stage == Stage.WAITING\n",
                    "return one.stage != Stage.FORWARDED\n"),
            new Mutant(
                    "tickets restart with each incarnation",
                    "proposal/ProposalRouter",
                    "new OpenProposals<>(1 + (loop.random().nextLong(1L << 30) << 20))",
                    "new OpenProposals<>(1)"),
            new Mutant(
                    "all incarnations have the same number",
                    "proposal/ProposalRouter",
                    "loop.random().nextLong(1L << 53)",
                    "1"),
            new Mutant(
                    "proposals are forwarded again in each turn",
                    "proposal/ProposalRouter",
                    "        queue.clear();\n        forwardedCount",
                    "        forwardedCount"),
            new Mutant("the journal is not replayed", "storage/JournalRecovery", "index.putBack(name, file);", ""),
            new Mutant("groups share files", "storage/Journal", "files, group + \".\"", "files, \"raft.\""),
            new Mutant(
                    "groups share heartbeats",
                    "node/GroupMultiplexer",
                    "beats.forEach(beat -> routeBeat(src, beat))",
                    "beats.forEach(beat -> groups.values().iterator().next().receive(src, unpack(beat)))"),
            new Mutant(
                    "a proposal that a snapshot skips has failed",
                    "proposal/ProposalRouter",
                    "new RaftEvent.ProposalUnknown<>(value, SKIPPED)",
                    "new RaftEvent.ProposalFailed<>(value, SKIPPED)"),
            new Mutant(
                    "a snapshot's files are named with the prefix twice",
                    "storage/SnapshotFiles",
                    "storage.rename(one.part.name(), ",
                    "storage.rename(one.part.file().name(), "),
            new Mutant(
                    "entries are delivered before the snapshot that precedes them",
                    "group/Group",
                    "applyQueue.addRestore(output.restore().get());\n        }\n        applyQueue.addEntries(output.committed());",
                    "}\n applyQueue.addEntries(output.committed());\n output.restore().ifPresent(applyQueue::addRestore);"),
            new Mutant(
                    "entries are delivered while a snapshot is being read",
                    "apply/ApplyQueue",
                    "if (isLoading(items.getFirst(), sent == sentAhead)) {",
                    "if (isLoading(items.getFirst(), true) && items.add(items.removeFirst())"
                            + " && isLoading(items.getFirst(), true)) {"),
            new Mutant(
                    "a proposal forwarded for one term is accepted in another",
                    "proposal/ProposalRouter",
                    "leadership.role() == RoleName.LEADER && leadership.term() == forward.term();",
                    "leadership.role() == RoleName.LEADER;"),
            new Mutant(
                    "a restarted leader of the term reports a failure",
                    "proposal/ProposalRouter",
                    "new ForwardDeduplicator<>(storedTerm)",
                    "new ForwardDeduplicator<>(0)"),
            new Mutant(
                    "a round's last entry is left out",
                    "apply/ApplyQueue",
                    "return batch.next == batch.entries.size();",
                    "batch.next += sent >= max ? 1 : 0;\n        return batch.next >= batch.entries.size();"),
            new Mutant(
                    "a new term does not decide earlier forwarded proposals",
                    "apply/ApplyQueue",
                    "listener.termReached(appliedTerm);",
                    ""),
            new Mutant(
                    "the first entry of a term fails the proposals forwarded for it",
                    "proposal/ProposalRouter",
                    "one.stage == Stage.FORWARDED && one.term < term",
                    "one.stage == Stage.FORWARDED && one.term <= term"),
            new Mutant(
                    "a proposal that may be in a snapshot has failed",
                    "proposal/ProposalRouter",
                    "closed.mayBeInSnapshot",
                    "closed == null"),
            new Mutant(
                    "leaders of another group are followed",
                    "bootstrap/IdentityCheck",
                    "reportStranger(src, other, isFromLeader && number >= 0);\n        }\n        return false;",
                    "}\n        return true;"),
            new Mutant(
                    "votes though its log is gone",
                    "bootstrap/ParticipationGuard",
                    "if (isEmpty && !options",
                    "if (false && !options"),
            new Mutant(
                    "others without a log count as witnesses",
                    "bootstrap/InquiryTracker",
                    "answer.number == null || answer.number != number",
                    "answer.number != null && answer.number != number"),
            new Mutant(
                    "votes before it knows who counts on its vote",
                    "bootstrap/InquiryTracker",
                    " || !unanswered(members).isEmpty()",
                    ""));

    static final MutantList LIST =
            new MutantList("service", ALL, 1, ServiceRun.class, 20_000, List.of(ServiceScenarios.class));

    private ServiceMutants() {}
}
