package dev.gyre.raft.wire;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.gyre.raft.core.Entry;
import dev.gyre.raft.storage.EntryCodec;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The proposals that a follower forwards to the leader. Like {@link Entries}, they are encoded only between processes.
 */
public final class Forwarded {
    private final List<?> proposals;
    private final @Nullable EntryCodec<?> codec;

    /** A proposal as JSON. Its origin is the sender of the message. */
    record Item(long ticket, WireValue value) {}

    private Forwarded(List<?> proposals, @Nullable EntryCodec<?> codec) {
        this.proposals = proposals;
        this.codec = codec;
    }

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static Forwarded ofJson(List<Item> items) {
        return new Forwarded(List.copyOf(items), null);
    }

    /** Returns proposals that stay unencoded for as long as they stay in this process. */
    public static <E> Forwarded of(List<Proposal<E>> proposals, EntryCodec<E> codec) {
        return new Forwarded(List.copyOf(proposals), codec);
    }

    /** Returns the size of the proposals as entries count against limits, or 0 if they came from another process. */
    public long sizeBytes() {
        long sum = 0;
        for (var one : proposals) {
            sum += one instanceof Proposal<?> proposal ? Entry.OVERHEAD_BYTES + proposal.bytes().length : 0;
        }
        return sum;
    }

    // of() pairs the proposals with the codec of their values; without one they are items.
    @SuppressWarnings("unchecked")
    @JsonValue
    List<Item> toJson() {
        return codec == null
                ? (List<Item>) proposals
                : written((List<Proposal<Object>>) proposals, (EntryCodec<Object>) codec);
    }

    private static <E> List<Item> written(List<Proposal<E>> proposals, EntryCodec<E> codec) {
        List<Item> written = new ArrayList<>(proposals.size());
        proposals.forEach(one -> written.add(new Item(one.ticket(), WireValue.of(one, codec))));
        return written;
    }

    /**
     * Returns the proposals.
     *
     * @param origin the id of the sender
     * @throws IllegalArgumentException if they came from another process and the codec cannot decode them
     */
    // All replicas of a group have the same type of values.
    @SuppressWarnings("unchecked")
    public <E> List<Proposal<E>> read(String origin, EntryCodec<E> valueCodec) {
        List<Proposal<E>> read = new ArrayList<>(proposals.size());
        if (codec != null) {
            ((List<Proposal<E>>) proposals).forEach(proposal -> read.add(proposal.forOtherReplica(valueCodec)));
            return read;
        }
        for (var item : (List<Item>) proposals) {
            read.add(item.value().proposal(origin, item.ticket(), valueCodec));
        }
        return read;
    }
}
