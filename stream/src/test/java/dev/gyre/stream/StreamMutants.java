package dev.gyre.stream;

import dev.gyre.stream.MutantHunt.Mutant;
import java.util.List;

/** Planted bugs in the job runtime, grouped by the sweep that detects them. */
final class StreamMutants {
    /** Bugs in migration, ordering and event time, detected by rescales without node failures. */
    static final List<Mutant> OF_RESCALES = List.of(
            new Mutant(
                    "a marker goes on at the first input",
                    "exchange/Intake",
                    "inputs.stream().allMatch(other -> other.isMarked",
                    "inputs.stream().anyMatch(other -> other.isMarked"),
            new Mutant(
                    "an epoch overtakes records that are kept",
                    "exchange/RescaleBuffer",
                    "return !(control instanceof Item.Marker);",
                    "return !(control instanceof Item.Marker || control instanceof Item.Epoch);"),
            new Mutant(
                    "an end overtakes records that are kept",
                    "exchange/RescaleBuffer",
                    "return !(control instanceof Item.Marker);",
                    "return !(control instanceof Item.Marker || control instanceof Item.End);"),
            new Mutant(
                    "kept records are dropped when their owner had no state",
                    "exchange/RescaleBuffer",
                    "blank.add(group);",
                    "blank.add(group); kept.remove(group);"),
            new Mutant(
                    "kept records are released in the wrong order",
                    "exchange/RescaleBuffer",
                    "released.addAll(pieces);",
                    "pieces.forEach(released::addFirst);"),
            new Mutant(
                    "a group that has come is opened once more",
                    "exchange/RescaleBuffer",
                    "== worker && !early.get(group)",
                    "== worker"),
            new Mutant(
                    "inputs behind keyed stages do not wait for markers",
                    "exchange/Intake",
                    "(input.isMarked && kind == IntakeKind.FROM_KEYED && hold != null && !hold.isAligned())",
                    "false"),
            new Mutant(
                    "who joins is not told of ends",
                    "operator/ExchangeOutlet",
                    "if (!rescale.from().workers().contains(worker) && isEnded) {",
                    "if (rescale.version() < 0) {"),
            new Mutant(
                    "a marker overtakes what was collected",
                    "operator/ExchangeOutlet",
                    "        }\n        flush();\n        if (item instanceof Item.Marker",
                    "        }\n        if (item instanceof Item.Marker"),
            new Mutant(
                    "consumed records are not granted again",
                    "transport/ExchangeChannels",
                    "send(sender, new Frame.Credit(generation, edge, more));",
                    ""),
            new Mutant(
                    "state stays where it was as well",
                    "operator/KeyedStateOperator",
                    "groups[group] = null; // the new owner has it",
                    ""),
            new Mutant(
                    "an epoch does not reach the operators",
                    "stage/ExchangeStage",
                    "case Item.Epoch watermark -> processWatermark(watermark, clock);",
                    "case Item.Epoch watermark -> {}"),
            new Mutant(
                    "a partition is read on before the rescale is committed",
                    "stage/SourceStage",
                    "received.put(partition, position);",
                    "open(partition, Optional.of(position));"),
            new Mutant(
                    "a partition that is over is not handed on",
                    "stage/PartitionReaders",
                    "return Optional.ofNullable(finished.remove(name));",
                    "return Optional.empty();"));

    /** Bugs in snapshots, recovery and committed output, detected by jobs whose nodes crash. */
    static final List<Mutant> OF_CRASHES = List.of(
            new Mutant(
                    "a barrier goes on at the first input",
                    "exchange/BarrierAlignment",
                    "inputs.stream().allMatch(input -> input.isAtBarrier",
                    "inputs.stream().anyMatch(input -> input.isAtBarrier"),
            new Mutant(
                    "an input goes on behind its barrier",
                    "exchange/Intake",
                    "return input.isAtBarrier\n                || (",
                    "return ("),
            new Mutant(
                    "a group is changed before it is taken down",
                    "operator/KeyedStateOperator",
                    "preserve(group, state);",
                    ""),
            new Mutant(
                    "a group that is frozen changes all the same", "state/ObjectTable", "values = values.clone();", ""),
            new Mutant(
                    "a group that was frozen is taken for unchanged",
                    "operator/KeyedStateOperator",
                    "unchanged.set(group, copy == null);",
                    "unchanged.set(group);"),
            new Mutant(
                    "a group that has changed is taken for unchanged",
                    "operator/KeyedStateOperator",
                    "unchanged.clear(group);\n        sealed[group] = null;",
                    "sealed[group] = null;"),
            new Mutant(
                    "what kept snapshots refer to goes with one that is retired",
                    "control/SnapshotTransitions",
                    "garbage.removeAll(kept.objects())",
                    "kept.parts().forEach(part -> garbage.remove(part.object()))"),
            new Mutant(
                    "a position is saved before its records are emitted",
                    "worker/SnapshotParticipant",
                    "source.broadcast(new Item.Barrier(generation, snapshot));",
                    "source.step(source.wakeAt(), source::wakeAt); source.broadcast(new Item.Barrier(generation, snapshot));"),
            new Mutant(
                    "a position is saved behind records that follow the barrier",
                    "worker/SnapshotParticipant",
                    "var own = source.partitions().positions();",
                    "source.broadcast(new Item.Barrier(generation, snapshot)); source.step(source.wakeAt(), source::wakeAt); var own = source.partitions().positions();"),
            new Mutant(
                    "a part is reported and was not written",
                    "checkpoint/SnapshotParts",
                    "store.put(object, rest)",
                    "dev.gyre.core.Promise.of((dev.gyre.core.Outcome<dev.gyre.stream.snapshot.SnapshotStore.Stored>) new dev.gyre.core.Outcome.Ok<>("
                            + "new dev.gyre.stream.snapshot.SnapshotStore.Stored(object, 100L)))"),
            new Mutant(
                    "a part is complete before the barrier has passed every stage",
                    "checkpoint/OngoingSnapshot",
                    "if (missingStages == 0 &&",
                    "if (missingStages <= 1 &&"),
            new Mutant(
                    "what a worker had prepared when it left is dropped",
                    "checkpoint/InheritedCommittables",
                    "uncommitted.computeIfAbsent(sink, absent -> new ArrayList<>()).add(committable)",
                    "sink.length()"),
            new Mutant(
                    "frames of an earlier generation are taken",
                    "node/WorkerSupervisor",
                    "if (frame.generation() < generation) {",
                    "if (false) {"));

    /** Bugs detected by jobs whose frames travel over links. */
    static final List<Mutant> OF_LINKS = List.of(
            new Mutant(
                    "a frame overtakes those that wait",
                    "transport/LinkTransport",
                    "if (sendQueues.isEmpty(channel)) {",
                    "if (true) {"),
            new Mutant(
                    "the rest of a frame that was cut is dropped",
                    "transport/LinkTransport",
                    "all.addAll(parts.subList(i + 1, parts.size()));",
                    ""),
            new Mutant(
                    "what finds no room is dropped",
                    "transport/LinkTransport",
                    "case Sent.NoCredit() -> List.of(frame);",
                    "case Sent.NoCredit() -> List.of();"),
            new Mutant(
                    "what is for a peer that is down is dropped",
                    "transport/LinkTransport",
                    "case Sent.PeerDown(var reason) -> List.of(frame);",
                    "case Sent.PeerDown(var reason) -> List.of();"),
            new Mutant(
                    "earlier generations are not fenced off",
                    "transport/LinkTransport",
                    "current.fence(new Stamp(LinkEpochs.first(generation), 0), now);",
                    ""));

    /** Bugs detected by jobs whose frames are split into pieces. */
    static final List<Mutant> OF_PIECES = List.of(new Mutant(
            "pieces are joined in another order",
            "transport/FrameReassembler",
            "partial.bytes.forEach(",
            "partial.bytes.reversed().forEach("));

    /** Bugs detected by jobs that store their snapshots in their own Raft logs. */
    static final List<Mutant> OF_STORES = List.of(
            new Mutant(
                    "what was left behind of snapshots stays",
                    "checkpoint/SnapshotParts",
                    "&& !kept.contains(name)",
                    "&& name.isEmpty()"),
            new Mutant(
                    "what a snapshot refers to is taken for left behind",
                    "checkpoint/SnapshotParts",
                    "&& !kept.contains(name)",
                    ""),
            new Mutant(
                    "what a part refers to is taken for left behind",
                    "checkpoint/SnapshotParts",
                    "kept.addAll(snapshot.objects())",
                    "snapshot.parts().forEach(part -> kept.add(part.object()))"),
            new Mutant(
                    "chunks are restored in another order",
                    "snapshot/ChunkedSnapshotObject",
                    "(int) ((offset + done) / chunkBytes)",
                    "(int) ((size - 1 - offset - done) / chunkBytes)"),
            new Mutant(
                    "a put is stored before it is sealed",
                    "snapshot/OngoingRaftLogUpload",
                    "if (outcome instanceof Outcome.Ok) {\n            goOn();",
                    "if (outcome instanceof Outcome.Ok) {\n            end(outcome);"));

    /** Bugs that rescales detect only with one seed in hundreds or thousands, if at all. */
    static final List<Mutant> RARE_OF_RESCALES = List.of(
            new Mutant(
                    "kept records are released before the markers are here",
                    "exchange/RescaleBuffer",
                    "if (!isAligned) {",
                    "if (false) {"),
            new Mutant(
                    "the word of an earlier rescale is taken for that of this one",
                    "exchange/Intake",
                    "if (hold == null || hold.rescale().version() != version) {",
                    "if (hold == null) {"),
            new Mutant(
                    "who leaves is not heard out",
                    "exchange/Intake",
                    "return hold != null || inputs.stream().anyMatch(input -> leavers.contains(input.sender));",
                    "return hold != null;"));

    /** Bugs detected by killing the leader after a particular message. */
    static final List<Mutant> OF_KILLS = List.of(new Mutant(
            "reports are not told to a new leader",
            "node/ReportSender",
            "List.copyOf(retained.values()).forEach(coordinator);",
            ""));

    /** Bugs that need a crash within a window of a few milliseconds, so no number of seeds is sure to detect them. */
    static final List<Mutant> RARE_OF_CRASHES = List.of(
            new Mutant(
                    "a barrier overtakes what was collected",
                    "operator/ExchangeOutlet",
                    "        }\n        flush();\n        if (item instanceof Item.Marker",
                    "        }\n        if (!(item instanceof Item.Barrier)) flush();\n        if (item instanceof Item.Marker"),
            new Mutant(
                    "a sink shows what it has written before the snapshot is committed",
                    "checkpoint/OngoingSnapshot",
                    "sink.writer().prepare(snapshot).ifPresent(prepared::add);",
                    "sink.writer().prepare(snapshot).ifPresent(prepared::add); sink.writer().committed(snapshot);"),
            new Mutant(
                    "what was committed and not shown is forgotten",
                    "checkpoint/RestoredState",
                    "if (isMine) {",
                    "if (false) {"));

    /** Bugs detected when nodes learn of a decision at different times, which any varying latency causes. */
    static final List<Mutant> OF_ENDS = List.of(new Mutant(
            "a job is complete before all have shown what is committed",
            "control/ControlEntryPlanner",
            "return heard.haveShown(last)",
            "return true"));

    /** Bugs detected when the senders of an intake go idle and end. */
    static final List<Mutant> OF_INTAKES = List.of(new Mutant(
            "time ends before who is idle has ended",
            "exchange/InputChannel",
            "&& !isJoining && !isAtEnd();",
            "&& !isJoining;"));

    /** Bugs detected when the receivers of an outlet change. In complete jobs, the next watermark hides them. */
    static final List<Mutant> OF_OUTLETS = List.of(new Mutant(
            "who joins is not told of epochs", "operator/ExchangeOutlet", "            repeatTimeStatus();", ""));

    /**
     * Bugs in read positions, resumption and the end of event time, detected by simulations of a job's whole history.
     */
    static final List<Mutant> OF_LIVES = List.of(
            new Mutant(
                    "where partitions ended is forgotten when a generation starts",
                    "node/PartitionDiscovery",
                    "worker.keepPartition(finished.get(i).source(), finished.get(i).partition());",
                    ""),
            new Mutant(
                    "a worker that leaves takes along where partitions ended",
                    "worker/SnapshotParticipant",
                    "if (!source.partitions().finalPositions().isEmpty()) {",
                    "if (false) {"),
            new Mutant(
                    "the end of a run is taken for a time",
                    "exchange/Intake",
                    "time == Long.MAX_VALUE ? frontierBeforeEnd : time",
                    "Math.min(time, Long.MAX_VALUE - 1)"),
            new Mutant(
                    "what has finished since the last snapshot is not read again",
                    "control/SourcePartitionTable",
                    "if (!wanted.contains(new PartitionId(name, partition))) {",
                    "if (false) {"),
            new Mutant(
                    "a job that reads on finds no new partitions",
                    "control/SourcePartitionTable",
                    "source.closed = false;",
                    ""),
            new Mutant(
                    "snapshots do not have where partitions ended",
                    "stage/PartitionReaders",
                    "var positions = new TreeMap<>(finished);",
                    "var positions = new TreeMap<String, Object>();"));

    private StreamMutants() {}
}
