package dev.gyre.stream.snapshot;

import dev.gyre.stream.Mutant;
import dev.gyre.stream.MutantList;
import dev.gyre.testsupport.ReleaseCheck;
import dev.gyre.testsupport.Slow;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the simulation of the replicated store detects planted bugs. */
class StoreMutantsTest {
    private static final MutantList MUTANTS = MutantList.of("snapshot.StoreRun#check", 100, Mutant.table("""
            1  ¦ snapshot/ObjectStoreStateMachine ¦ if (object.counted() > maxBytes - counted) {                   ¦ if (false) {
            10 ¦ snapshot/ObjectStoreStateMachine ¦ return existing != null && existing.put() == put && delete(name); ¦ return false;
            1  ¦ snapshot/ObjectStoreStateMachine ¦ counted -= object == null ? 0 : object.counted();              ¦
            1  ¦ snapshot/ObjectStoreStateMachine ¦ sealed.clear();                                                ¦
            3  ¦ snapshot/ObjectStoreStateMachine ¦ open.clear();                                                  ¦
            1  ¦ snapshot/ObjectStoreStateMachine ¦ return object.add(number, piece)                               ¦ sealed.put(object.name(), object); return object.add(number, piece)
            1  ¦ snapshot/ChunkedSnapshotObject   ¦ piece.from() + skip,                                           ¦ piece.from(),
            1  ¦ snapshot/ObjectStoreRaftSnapshot ¦ into.restore(sealed, open, fence);                             ¦ into.restore(sealed, List.of(), fence);
            1  ¦ snapshot/OngoingRaftLogUpload    ¦ if (bytesLeft == 0 && chunksInFlight == 0) {                   ¦ if (bytesLeft == 0) {
            3  ¦ snapshot/OngoingRaftLogUpload    ¦ put = how.put;                                                 ¦
            3  ¦ snapshot/OngoingRaftLogUpload    ¦ onAbandoned.accept(put);                                       ¦
            1  ¦ snapshot/ReplicatedSnapshots     ¦ var confirmed = host.raft.read();                              ¦ var confirmed = Promise.<Long>of(new Outcome.Ok<>(0L));
            1  ¦ snapshot/ReplicatedSnapshots     ¦ isLeader && isStalled                                          ¦ false
            3  ¦ snapshot/ReplicatedSnapshots     ¦ done(entry, new Outcome.Unknown<>(new RpcError(ErrorCode.TIMEOUT, reason))); ¦ done(entry, StoreOutcomeFactory.failed(ErrorCode.ABORT, reason));
            12 ¦ snapshot/ReplicatedSnapshots     ¦ abandoned.forEach(this::drop);                                 ¦
            """));

    @Test
    void quotationsMatchTheSource() {
        MUTANTS.assertQuotationsMatch();
    }

    @Slow
    @Test
    void firstMutantIsDetected(@TempDir Path folder) throws Exception {
        MUTANTS.assertFirstIsDetected(folder);
    }

    @ReleaseCheck
    @TestFactory
    Stream<DynamicTest> everyMutantIsDetected(@TempDir Path folder) {
        return MUTANTS.allTests(folder);
    }
}
