package dev.gyre.raft.wire;

import dev.gyre.raft.core.ValuePacker;
import dev.gyre.raft.storage.EntryCodec;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * The stored form of a proposal: the length of the origin's id (1 byte), that id, the ticket (8 bytes), and the encoded
 * value. Not thread-safe.
 */
public final class ProposalCodec<E> implements EntryCodec<Proposal<E>>, ValuePacker<Proposal<E>> {
    /** The maximum length of a node id, in bytes of UTF-8. */
    public static final int MAX_ORIGIN_BYTES = 255;

    /** Bounds the cache of ids. Only a damaged log names more nodes. */
    private static final int MAX_SHARED_ORIGINS = 1000;

    private final EntryCodec<E> values;
    private final Map<String, String> origins = new HashMap<>();
    /**
     * The most recently used id, cached with its encoding because consecutive proposals usually have the same origin.
     */
    private String origin = "";

    private byte[] originBytes = {};

    /** Creates a codec for proposals whose values {@code values} encodes. */
    public ProposalCodec(EntryCodec<E> values) {
        this.values = values;
    }

    @Override
    public int maxBytes() {
        return Math.addExact(values.maxBytes(), 1 + MAX_ORIGIN_BYTES + Long.BYTES);
    }

    private byte[] bytesOf(String name) {
        if (!name.equals(origin)) {
            origin = name;
            originBytes = name.getBytes(StandardCharsets.UTF_8);
        }
        return originBytes;
    }

    /** Decodes an id, and returns the same string for all entries of one origin. */
    private String shared(byte[] name) {
        if (!Arrays.equals(name, originBytes)) {
            if (origins.size() >= MAX_SHARED_ORIGINS) {
                origins.clear();
            }
            origin = origins.computeIfAbsent(new String(name, StandardCharsets.UTF_8), same -> same);
            originBytes = name;
        }
        return origin;
    }

    @Override
    public int sizeBytes(Proposal<E> proposal) {
        return 1 + bytesOf(proposal.origin()).length + Long.BYTES + proposal.bytes().length;
    }

    @Override
    public void write(Proposal<E> proposal, ByteBuffer into) {
        var name = bytesOf(proposal.origin());
        into.put((byte) name.length).put(name).putLong(proposal.ticket()).put(proposal.bytes());
    }

    /** Returns the proposal without its decoded value. */
    @Override
    public Proposal<E> compact(Proposal<E> proposal) {
        return Proposal.ofBytes(proposal.origin(), proposal.ticket(), proposal.bytes(), values);
    }

    @Override
    public byte[] encode(Proposal<E> proposal) {
        var bytes = ByteBuffer.allocate(sizeBytes(proposal));
        write(proposal, bytes);
        return bytes.array();
    }

    @Override
    public Proposal<E> decode(byte[] encoded) {
        return read(ByteBuffer.wrap(encoded));
    }

    /** Reads a proposal, without decoding its value yet. */
    @Override
    public Proposal<E> read(ByteBuffer from) {
        int size = from.remaining();
        try {
            var name = new byte[from.get() & 0xff];
            from.get(name);
            long ticket = from.getLong();
            var bytes = new byte[from.remaining()];
            from.get(bytes);
            return Proposal.ofBytes(shared(name), ticket, bytes, values);
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("an entry of " + size + " bytes is too short", e);
        }
    }
}
