package dev.gyre.raft.wire;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.deser.ResolvableDeserializer;
import dev.gyre.core.json.WireFeature;
import dev.gyre.raft.core.Entry;
import dev.gyre.raft.storage.EntryCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The entries in an append message. They are encoded only if a host serializes the message, and decoded only when the
 * receiving group, which has the codec, reads them. Within one process, the receiver shares their bytes but never a
 * mutable value.
 */
@JsonSerialize(using = Entries.Writer.class)
@JsonDeserialize(using = Entries.Reader.class)
public final class Entries {
    private final Form form;

    /** The packed form of entries of this process, once a host has asked for it. Hosts may do so on any thread. */
    private volatile byte @Nullable [] packed;

    private sealed interface Form {}

    private record InProcess<E>(List<Entry<Proposal<E>>> entries, EntryCodec<E> codec) implements Form {
        List<Entry<Proposal<E>>> forReceiver(EntryCodec<E> receiverCodec) {
            List<Entry<Proposal<E>>> own = new ArrayList<>(entries.size());
            for (var entry : entries) {
                if (entry instanceof Entry.Data<Proposal<E>>(long index, long term, var proposal, int size)) {
                    own.add(new Entry.Data<>(index, term, proposal.forOtherReplica(receiverCodec), size));
                } else {
                    own.add(entry);
                }
            }
            return own;
        }

        byte @Nullable [] pack() {
            return PackedEntries.pack(entries, codec);
        }

        List<WireEntry> list() {
            return entries.stream().map(entry -> WireEntry.of(entry, codec)).toList();
        }
    }

    private record Listed(List<WireEntry> entries) implements Form {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Packed(byte[] bytes) implements Form {}

    private Entries(Form form) {
        this.form = form;
    }

    /** Returns entries that stay unencoded for as long as they stay in this process. */
    public static <E> Entries of(List<Entry<Proposal<E>>> entries, EntryCodec<E> codec) {
        return new Entries(new InProcess<>(entries, codec));
    }

    /** Returns entries that another process has packed. */
    static Entries ofPacked(byte[] bytes) {
        return new Entries(new Packed(bytes));
    }

    /** Returns whether there are no entries. */
    public boolean isEmpty() {
        return switch (form) {
            case InProcess<?> local -> local.entries.isEmpty();
            case Listed listed -> listed.entries.isEmpty();
            case Packed received -> received.bytes.length == 0;
        };
    }

    /** Returns the size of the entries as they count against limits; 0 when they came from another process. */
    public long sizeBytes() {
        long sum = 0;
        if (form instanceof InProcess<?> local) {
            for (var entry : local.entries) {
                sum += entry.countedBytes();
            }
        }
        return sum;
    }

    /**
     * Returns the entries.
     *
     * @param first the index of the first entry
     * @throws IllegalArgumentException if they came from another process and the codec cannot decode them
     */
    @SuppressWarnings("unchecked") // all replicas of a group have the same type of values
    public <E> List<Entry<Proposal<E>>> read(long first, EntryCodec<E> valueCodec) {
        return switch (form) {
            case InProcess<?> local -> ((InProcess<E>) local).forReceiver(valueCodec);
            case Packed received -> PackedEntries.unpack(received.bytes, first, valueCodec);
            case Listed listed -> {
                List<Entry<Proposal<E>>> read = new ArrayList<>(listed.entries.size());
                for (var entry : listed.entries) {
                    read.add(entry.at(first + read.size(), valueCodec));
                }
                yield read;
            }
        };
    }

    /**
     * Returns whether both were made from the very same list, as the appends are that one step of a leader sends to
     * followers with equally long logs.
     */
    @SuppressWarnings("ReferenceEquality") // comparing the contents would cost as much as packing them again
    public boolean isSameAs(Entries other) {
        return form instanceof InProcess<?> own
                && other.form instanceof InProcess<?> others
                && own.entries == others.entries
                && own.codec == others.codec;
    }

    /** Returns the entries as {@link PackedEntries} writes them, or null if they cannot be packed. */
    byte @Nullable [] packed() {
        if (packed == null && form instanceof InProcess<?> local) {
            packed = local.pack();
        }
        return form instanceof Packed received ? received.bytes : packed;
    }

    private Object encode(InProcess<?> local, boolean mayPack) {
        var bytes = mayPack ? packed() : null;
        return bytes != null ? bytes : local.list();
    }

    static final class Writer extends JsonSerializer<Entries> {
        @Override
        public void serialize(Entries entries, JsonGenerator out, SerializerProvider provider) throws IOException {
            Object encoded = switch (entries.form) {
                case InProcess<?> local -> entries.encode(local, provider.getAttribute(WireFeature.PACKED) != null);
                case Listed listed -> listed.entries;
                case Packed received -> received.bytes;
            };
            provider.defaultSerializeValue(encoded, out);
        }
    }

    static final class Reader extends JsonDeserializer<Entries> implements ResolvableDeserializer {
        /** Prepares the reader of entries with that of the message, so that the first append does not wait for it. */
        @Override
        public void resolve(DeserializationContext context) throws JsonMappingException {
            context.findRootValueDeserializer(context.constructType(WireEntry[].class));
        }

        @Override
        public Entries deserialize(JsonParser in, DeserializationContext context) throws IOException {
            return new Entries(
                    in.getEmbeddedObject() instanceof byte[] bytes
                            ? new Packed(bytes)
                            : new Listed(List.of(context.readValue(in, WireEntry[].class))));
        }
    }
}
