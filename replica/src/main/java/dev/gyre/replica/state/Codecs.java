package dev.gyre.replica.state;

import dev.gyre.core.Requires;
import dev.gyre.core.Role;
import dev.gyre.core.codec.Json;
import dev.gyre.raft.storage.EntryCodec;
import dev.gyre.replica.Machine;
import dev.gyre.replica.Since;
import java.lang.annotation.Annotation;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The codecs of a machine's commands and replies, and what the annotations of its commands declare.
 *
 * @param commandType the declared class of the commands
 * @param replyType the declared class of the replies and events
 */
public record Codecs<C, R>(Class<?> commandType, Class<?> replyType, EntryCodec<C> commands, EntryCodec<R> replies) {
    /** The declarations of a command's class, or else of the nearest supertype that has them. */
    private record Declared(int version, Optional<Role> role) {}

    private static final ClassValue<Declared> DECLARED = new ClassValue<>() {
        @Override
        protected Declared computeValue(Class<?> type) {
            var since = nearest(type, Since.class).map(Since::value);
            if (since.isPresent() && since.get() < 1) {
                throw new IllegalArgumentException(
                        type.getName() + " has @Since(" + since.get() + "), but versions start at 1");
            }
            return new Declared(since.orElse(1), nearest(type, Requires.class).map(Requires::value));
        }
    };

    private static <A extends Annotation> Optional<A> nearest(Class<?> type, Class<A> annotation) {
        return Optional.ofNullable(type.getAnnotation(annotation))
                .or(() -> Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                        .flatMap(parent -> nearest(parent, annotation).stream())
                        .findFirst());
    }

    /**
     * Returns the codecs for the types that a machine's class declares. JSON is used where no codec is given.
     *
     * @throws IllegalArgumentException if the class does not name its types, or they cannot be converted to JSON
     */
    public static <C, R> Codecs<C, R> of(
            Class<? extends Machine<C, R>> machine, Optional<EntryCodec<C>> commands, Optional<EntryCodec<R>> replies) {
        var types = Json.MAPPER.getTypeFactory().findTypeParameters(Json.MAPPER.constructType(machine), Machine.class);
        if (types.length != 2 || types[0].isJavaLangObject() || types[1].isJavaLangObject()) {
            throw new IllegalArgumentException(machine.getName() + " must name the types of its commands and replies,"
                    + " as in \"implements Machine<Command, Reply>\"");
        }
        return new Codecs<>(
                types[0].getRawClass(),
                types[1].getRawClass(),
                commands.orElseGet(() -> JsonValueCodec.of(types[0])),
                replies.orElseGet(() -> JsonValueCodec.of(types[1])));
    }

    /** Returns the program version that a command needs. */
    public int versionOf(C command) {
        return DECLARED.get(command.getClass()).version();
    }

    /** Returns the role that a command declares for its senders. */
    public Optional<Role> roleOf(C command) {
        return DECLARED.get(command.getClass()).role();
    }

    /** Returns the highest version of any command. */
    public int highestVersion() {
        return highestVersion(commandType);
    }

    private static int highestVersion(Class<?> type) {
        var subtypes = type.isSealed() ? Stream.of(type.getPermittedSubclasses()) : Stream.<Class<?>>empty();
        return subtypes.mapToInt(Codecs::highestVersion)
                .reduce(DECLARED.get(type).version(), Math::max);
    }
}
