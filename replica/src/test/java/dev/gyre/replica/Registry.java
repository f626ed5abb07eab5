package dev.gyre.replica;

import dev.gyre.core.Requires;
import dev.gyre.core.Role;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** A map whose keys may be tied to sessions, and some commands that go wrong. Each reply is the previous value. */
final class Registry implements Machine<Registry.Command, Optional<String>> {
    static final ReplicaSpec<Command, Optional<String>, Registry> SPEC = ReplicaSpec.of(Registry.class, Registry::new);

    sealed interface Command {}

    record Put(String key, String value) implements Command {}

    record PutLater(String key, String value, Duration delay) implements Command {}

    /** Puts a key that is removed when the client's session ends. */
    record Claim(String key) implements Command {}

    record Remove(String key) implements Command {}

    record Get(String key) implements Command {}

    record Several(List<Command> commands) implements Command {}

    @Requires(Role.MEMBER)
    record Clear() implements Command {}

    /** A command that throws after it has put a key. */
    record PutAndThrow(String key) implements Command {}

    /** A query that throws an {@link Error}. */
    record GetAndThrow() implements Command {}

    final SortedMap<String, String> values = new TreeMap<>();
    private final SortedMap<String, Long> owners = new TreeMap<>();

    /** A value that this instance fails to put, as if its program were another. */
    transient String rejected = "";

    static Registry rejecting(String value) {
        var registry = new Registry();
        registry.rejected = value;
        return registry;
    }

    @Override
    public boolean isQuery(Command command) {
        return command instanceof Get || command instanceof GetAndThrow;
    }

    @Override
    public Optional<String> apply(Command command, Context<Command, Optional<String>> context) {
        switch (command) {
            case Put(var key, var value) -> {
                if (value.equals(rejected)) {
                    throw new IllegalArgumentException(value + " is not allowed");
                }
                context.publish(key, Optional.of(value));
                return Optional.ofNullable(values.put(key, value));
            }
            case Remove(var key) -> {
                context.publish(key, Optional.empty());
                return Optional.ofNullable(values.remove(key));
            }
            case Get(var key) -> {
                return Optional.ofNullable(values.get(key));
            }
            case PutLater(var key, var value, var delay) -> context.schedule(key, delay, new Put(key, value));
            case Claim(var key) -> {
                owners.put(key, context.session().orElseThrow());
                values.put(key, "claimed");
            }
            case Several(var commands) -> commands.forEach(each -> apply(each, context));
            case Clear() -> values.clear();
            case PutAndThrow(var key) -> {
                values.put(key, "half done");
                throw new IllegalStateException("a mistake in the machine");
            }
            case GetAndThrow() -> throw new AssertionError("a mistake in the query");
        }
        return Optional.empty();
    }

    @Override
    public void sessionEnded(long session, Context<Command, Optional<String>> context) {
        for (var key : List.copyOf(owners.keySet())) {
            if (owners.remove(key, session)) {
                apply(new Remove(key), context);
            }
        }
    }
}
