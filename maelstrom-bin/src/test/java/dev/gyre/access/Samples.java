package dev.gyre.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import dev.gyre.core.codec.Json;
import dev.gyre.core.link.LinkMessage;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.storage.EntryCodec;
import dev.gyre.raft.wire.Entries;
import dev.gyre.raft.wire.Forwarded;
import dev.gyre.replica.Encoded;
import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.replica.wire.Wire;
import dev.gyre.stream.transport.Frame;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/** Makes a well-formed message of any record type, so that a new type needs no sample of its own. */
final class Samples {
    private final Map<Class<?>, Object> values;

    /** Creates samples in which every string is the name of a Raft group, so that Raft's messages address it. */
    Samples(String group) {
        values = Map.ofEntries(
                Map.entry(String.class, group),
                Map.entry(int.class, 1),
                Map.entry(Integer.class, 1),
                Map.entry(long.class, 1L),
                Map.entry(Long.class, 1L),
                Map.entry(boolean.class, false),
                Map.entry(Boolean.class, false),
                Map.entry(byte[].class, new byte[0]),
                Map.entry(ByteBuffer.class, ByteBuffer.allocate(0)),
                Map.entry(List.class, List.of()),
                Map.entry(Map.class, Map.of()),
                Map.entry(SortedMap.class, new TreeMap<>()),
                Map.entry(Optional.class, Optional.empty()),
                Map.entry(OptionalLong.class, OptionalLong.empty()),
                Map.entry(JsonNode.class, IntNode.valueOf(1)),
                Map.entry(Encoded.class, new Encoded("1")),
                Map.entry(ReplicaProtocol.Submit.class, new ReplicaProtocol.Submit(1, 1, 0, new Encoded("1"))),
                Map.entry(Wire.Submit.class, new Wire.Submit(group, 1, 1, 0, true, List.of())),
                Map.entry(Wire.Queries.class, new Wire.Queries(group, List.of(new byte[] {'1'}))),
                Map.entry(Wire.InGroup.class, new Wire.InGroup(group, new ReplicaProtocol.OpenSession())),
                Map.entry(Membership.class, Membership.of(List.of("n9"))),
                Map.entry(Entries.class, Entries.of(List.of(), EntryCodec.bytes())),
                Map.entry(Forwarded.class, Forwarded.of(List.of(), EntryCodec.bytes())),
                Map.entry(Frame.class, new Frame.Credit(1, 1, 1)),
                Map.entry(LinkMessage.class, Json.MAPPER.convertValue("", LinkMessage.class)));
    }

    Object of(Class<?> type) {
        var value = values.get(type);
        if (value != null) {
            return value;
        }
        if (type.isEnum()) {
            return type.getEnumConstants()[0];
        }
        if (type.isSealed()) {
            return of(type.getPermittedSubclasses()[0]);
        }
        if (!type.isRecord()) {
            throw new AssertionError("add a value of " + type + " to Samples");
        }
        var components = Arrays.stream(type.getRecordComponents())
                .map(RecordComponent::getType)
                .toArray(Class<?>[]::new);
        try {
            var constructor = type.getDeclaredConstructor(components);
            constructor.setAccessible(true);
            return constructor.newInstance(
                    Arrays.stream(components).map(this::of).toArray());
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("add a value of " + type + " to Samples", e);
        }
    }
}
