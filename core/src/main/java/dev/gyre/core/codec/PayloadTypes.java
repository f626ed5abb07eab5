package dev.gyre.core.codec;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.gyre.core.Requires;
import dev.gyre.core.Role;
import dev.gyre.core.types.ClassCache;
import dev.gyre.core.types.Origin;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The payload records of one protocol, indexed by wire name and by class. The set is exactly what the sealed interface
 * permits, so a name in a message never causes a class to be loaded. Instances are cached and thread-safe.
 *
 * @param <M> the sealed interface
 */
public final class PayloadTypes<M> {
    private static final Cache MESSAGES = new Cache(RoundTripTypeCheck.OF_MESSAGES);
    private static final Cache PARTS = new Cache(RoundTripTypeCheck.OF_PARTS);

    private final Class<M> protocol;
    private final SequencedMap<String, PayloadType<? extends M>> byName = new LinkedHashMap<>();
    private final Map<Class<?>, PayloadType<? extends M>> byClass = new HashMap<>();

    private Optional<String> boundToProcess = Optional.empty();
    private boolean hasDeclarations;

    private PayloadTypes(Class<M> protocol) {
        this.protocol = protocol;
    }

    /**
     * Returns the payload types of a protocol.
     *
     * @param protocol a sealed type of records or other concrete classes, or a single such class
     * @throws IllegalArgumentException if it is neither, two records have the same wire name, a component has a
     *     reserved name or unreadable map keys, or a record's package is closed to Jackson
     */
    public static <M> PayloadTypes<M> of(Class<M> protocol) {
        return MESSAGES.of(protocol);
    }

    /**
     * Works like {@link #of(Class)} for records that are nested in messages or stored. Their components may be named
     * {@code msg_id} or {@code in_reply_to}.
     */
    public static <M> PayloadTypes<M> ofParts(Class<M> protocol) {
        return PARTS.of(protocol);
    }

    /** Reflection is slow, and a simulation starts thousands of nodes. */
    private static final class Cache extends ClassCache<PayloadTypes<?>> {
        private final Set<String> reservedNames;

        Cache(Set<String> reservedNames) {
            this.reservedNames = reservedNames;
        }

        @Override
        protected PayloadTypes<?> computeValue(Class<?> protocol) {
            return checked(protocol, reservedNames);
        }

        @SuppressWarnings("unchecked") // each is kept under its own protocol
        <M> PayloadTypes<M> of(Class<M> protocol) {
            return (PayloadTypes<M>) get(protocol);
        }
    }

    private static <M> PayloadTypes<M> checked(Class<M> protocol, Set<String> reservedNames) {
        JacksonVersion.check();
        var types = new PayloadTypes<M>(protocol);
        types.add(protocol, inheritedRole(protocol));
        for (var type : types.byName.values()) {
            var bound = RoundTripTypeCheck.check(type.payloadClass(), reservedNames);
            types.boundToProcess = types.boundToProcess.or(() -> bound);
        }
        return types;
    }

    /** Returns the role that the nearest interface above a protocol declares: it may be part of a larger protocol. */
    private static Optional<Role> inheritedRole(Class<?> type) {
        return Arrays.stream(type.getInterfaces())
                .flatMap(parent -> declaredRole(parent).or(() -> inheritedRole(parent)).stream())
                .findFirst();
    }

    private static Optional<Role> declaredRole(Class<?> type) {
        return Optional.ofNullable(type.getAnnotation(Requires.class)).map(Requires::value);
    }

    private void add(Class<? extends M> type, Optional<Role> inherited) {
        var role = declaredRole(type).or(() -> inherited);
        hasDeclarations |= role.isPresent();
        if (type.isSealed()) {
            for (var permitted : type.getPermittedSubclasses()) {
                add(permitted.asSubclass(protocol), role);
            }
            return;
        }
        if (!canBePayload(type)) {
            throw new IllegalArgumentException(
                    type.getName() + " is neither a record nor a sealed interface of records:"
                            + " declare the payloads as records or concrete classes that implement a sealed interface");
        }
        ModuleAccessCheck.check(type);
        var payloadType = new PayloadType<M>(nameOf(type), type, role);
        var other = byName.putIfAbsent(payloadType.name(), payloadType);
        if (other != null && other.payloadClass() != type) {
            throw sameName(type, other.payloadClass(), payloadType.name());
        }
        byClass.put(type, payloadType);
    }

    /** Returns whether a class is a record, or another concrete class that is not a container or an enum. */
    static boolean canBePayload(Class<?> type) {
        return type.isRecord()
                || !(Modifier.isAbstract(type.getModifiers())
                        || Origin.of(type) == Origin.JDK
                        || Stream.of(Enum.class, Collection.class, Map.class)
                                .anyMatch(kind -> kind.isAssignableFrom(type)));
    }

    /**
     * Checks that every payload can be serialized, and returns this object. Payloads with components such as callbacks
     * work only on hosts that pass them by reference.
     *
     * @throws IllegalArgumentException if a component cannot be serialized; the message names it
     */
    public PayloadTypes<M> requireWire() {
        if (boundToProcess.isPresent()) {
            throw new IllegalArgumentException(boundToProcess.get());
        }
        // Jackson asks for the types of a sealed interface, so it cannot be asked while they are being collected.
        for (var type : byName.values()) {
            if (!type.payloadClass().isRecord()) {
                ValueTypeCheck.ofPayload(type.payloadClass());
            }
        }
        return this;
    }

    /** Returns whether any type of this protocol has a {@link Requires} annotation. */
    public boolean hasDeclarations() {
        return hasDeclarations;
    }

    /** Returns the sealed interface. */
    public Class<M> protocol() {
        return protocol;
    }

    /** Returns the type with this wire name, or null if there is none. */
    public @Nullable PayloadType<? extends M> named(String name) {
        return byName.get(name);
    }

    /** Returns the types by wire name, in the order of their declaration. */
    public SequencedMap<String, PayloadType<? extends M>> byName() {
        return Collections.unmodifiableSequencedMap(byName);
    }

    /**
     * Returns the type of a payload.
     *
     * @throws IllegalArgumentException if the payload is not part of this protocol
     */
    public PayloadType<? extends M> of(Object payload) {
        var type = byClass.get(payload.getClass());
        if (type == null) {
            throw new IllegalArgumentException(
                    payload.getClass().getName() + " is not a payload of " + protocol.getName());
        }
        return type;
    }

    /** Returns whether an object is a payload of this protocol. */
    public boolean includes(Object payload) {
        return byClass.containsKey(payload.getClass());
    }

    /**
     * Returns a payload that was passed by reference, {@linkplain #convert converting} it if it belongs to another
     * protocol.
     *
     * @param type the wire name of the payload
     */
    public M take(String type, Object payload) throws MalformedPayload {
        return includes(payload) ? protocol.cast(payload) : convert(type, payload);
    }

    /**
     * Converts a record of another protocol, or a JSON object, to a record of this one, as if it had been sent over a
     * network.
     *
     * @param type the wire name of the payload
     */
    public M convert(String type, Object foreign) throws MalformedPayload {
        try {
            return readTrusted(type, TrustedJson.writeValue(foreign));
        } catch (IOException e) {
            throw new MalformedPayload("invalid \"" + type + "\": " + TrustedJson.explain(e));
        }
    }

    /** Reads a payload from a range of bytes that holds JSON. */
    public M read(String type, byte[] json, int from, int length) throws MalformedPayload {
        return require(type).read(json, from, length);
    }

    /** Reads a payload from a node, to which the limits for clients do not apply; see {@link TrustedJson}. */
    public M readTrusted(String type, byte[] json) throws MalformedPayload {
        try {
            return TrustedJson.read(require(type), json, 0, json.length);
        } catch (IOException e) {
            throw new MalformedPayload("invalid \"" + type + "\": " + TrustedJson.explain(e));
        }
    }

    /** Reads a payload in its {@linkplain PayloadType#readClientForm compact form for clients}. */
    public M readClientForm(String type, ByteBuffer bytes) throws MalformedPayload {
        return require(type).readClientForm(bytes);
    }

    private PayloadType<? extends M> require(String type) throws MalformedPayload {
        var own = named(type);
        if (own == null) {
            throw new MalformedPayload("\"" + type + "\" is not one of " + byName.keySet());
        }
        return own;
    }

    static IllegalArgumentException sameName(Class<?> one, Class<?> other, String name) {
        return new IllegalArgumentException(one.getName() + " and " + other.getName() + " are both \"" + name
                + "\" on the wire: rename one, or give it another name with @JsonTypeName");
    }

    static String nameOf(Class<?> type) {
        var annotation = type.getAnnotation(JsonTypeName.class);
        return annotation != null && !annotation.value().isEmpty()
                ? annotation.value()
                : snakeCase(type.getSimpleName());
    }

    /**
     * Converts a class name to a wire name: {@code EchoOk} to {@code echo_ok}, {@code HTTPCall} to {@code http_call},
     * {@code Phase2Done} to {@code phase2_done}.
     */
    static String snakeCase(String name) {
        var snake = new StringBuilder(name.length() + 4);
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            boolean isWordStart = Character.isUpperCase(c)
                    && i > 0
                    && name.charAt(i - 1) != '_'
                    && (!Character.isUpperCase(name.charAt(i - 1))
                            || (i + 1 < name.length() && Character.isLowerCase(name.charAt(i + 1))));
            if (isWordStart) {
                snake.append('_');
            }
            snake.append(Character.toLowerCase(c));
        }
        return snake.toString();
    }
}
