package dev.gyre.bench.client.counter;

import dev.gyre.bench.raft.AppliedDigest;
import dev.gyre.bench.raft.CountingStateMachine;
import dev.gyre.replica.Context;
import dev.gyre.replica.Machine;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * A machine that counts commands and keeps a checksum of them. It does the work of a {@link CountingStateMachine} with
 * fields that the default snapshot codec can store.
 */
final class CounterMachine implements Machine<CounterMachine.Add, Long> {
    /** The command, whose reply is the new count. */
    record Add(String command) {}

    private final transient CRC32C crc = new CRC32C();
    private long count;
    private long checksum;

    @Override
    public Long apply(Add add, Context<Add, Long> context) {
        crc.reset();
        crc.update(add.command().getBytes(StandardCharsets.ISO_8859_1));
        checksum = checksum * 31 + crc.getValue();
        return ++count;
    }

    /** Returns the count and the checksum. */
    AppliedDigest applied() {
        return new AppliedDigest(count, checksum);
    }
}
