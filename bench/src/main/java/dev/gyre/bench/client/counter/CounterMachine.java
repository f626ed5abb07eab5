package dev.gyre.bench.client.counter;

import dev.gyre.bench.raft.AppliedDigest;
import dev.gyre.bench.raft.CountingStateMachine;
import dev.gyre.replica.Context;
import dev.gyre.replica.Machine;
import dev.gyre.replica.ReplicaSpec;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * A machine that counts commands and keeps a checksum of them. It does the work of a {@link CountingStateMachine} with
 * fields that the default snapshot codec can store.
 */
final class CounterMachine implements Machine<CounterMachine.Command, Long>, Digestible {
    static final ReplicaSpec<Command, Long, CounterMachine> SPEC =
            ReplicaSpec.of(CounterMachine.class, CounterMachine::new);

    /** A request, whose reply is the count. */
    sealed interface Command {}

    record Add(String command) implements Command {}

    /** An addition that also publishes the new count. */
    record Announce(String topic, String command) implements Command {}

    record Count() implements Command {}

    private final transient CRC32C crc = new CRC32C();
    private long count;
    private long checksum;

    @Override
    public boolean isQuery(Command command) {
        return command instanceof Count;
    }

    @Override
    public Long apply(Command command, Context<Command, Long> context) {
        return switch (command) {
            case Add(var text) -> add(text);
            case Announce(var topic, var text) -> {
                context.publish(topic, add(text));
                yield count;
            }
            case Count() -> count;
        };
    }

    private long add(String text) {
        crc.reset();
        crc.update(text.getBytes(StandardCharsets.ISO_8859_1));
        checksum = checksum * 31 + crc.getValue();
        return ++count;
    }

    @Override
    public AppliedDigest applied() {
        return new AppliedDigest(count, checksum);
    }
}
