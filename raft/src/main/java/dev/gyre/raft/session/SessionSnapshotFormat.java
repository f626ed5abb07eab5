package dev.gyre.raft.session;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.zip.CRC32C;

/**
 * The serialized form of {@link Sessions}. A header (magic, version, settings, session time, last registration, count)
 * is followed by the sessions from the least to the most recently used, each with its answers by sequence number, and
 * by a CRC-32C of everything before it. All numbers are big-endian.
 */
final class SessionSnapshotFormat {
    /** The version that is written, and the only one that can be read. */
    static final int VERSION = 1;

    private static final int MAX_ARRAY_BYTES = Integer.MAX_VALUE - 8;
    private static final int MAGIC = 0x47795373;
    private static final int HEAD_BYTES = 6 * Integer.BYTES + 3 * Long.BYTES;
    private static final int SESSION_BYTES = 3 * Long.BYTES + Integer.BYTES;

    /** The complete state of {@link Sessions}. */
    record Stored(
            SessionSettings settings,
            long timeNanos,
            long lastRegistered,
            SequencedMap<Long, ClientSession> sessions) {}

    private SessionSnapshotFormat() {}

    static byte[] write(Stored stored) {
        long size = size(stored);
        if (size > MAX_ARRAY_BYTES) {
            throw new IllegalStateException("the sessions take " + size + " bytes, more than an array holds, because"
                    + " one answer has over 512 MiB. Return large results in parts");
        }
        var to = ByteBuffer.allocate((int) size);
        var settings = stored.settings;
        to.putInt(MAGIC).putInt(VERSION);
        to.putInt(settings.maxSessions()).putInt(settings.window()).putInt(settings.maxAnswerBytes());
        to.putLong(settings.idleTimeoutNanos()).putLong(stored.timeNanos).putLong(stored.lastRegistered);
        to.putInt(stored.sessions.size());
        stored.sessions.forEach((id, session) -> {
            to.putLong(id).putLong(session.lastUsedNanos()).putLong(session.acknowledged());
            to.putInt(session.answerCount());
            session.answers()
                    .forEach((sequence, answer) ->
                            to.putLong(sequence).putInt(answer.length).put(answer));
        });
        to.putInt(crc(to.array(), to.position()));
        return to.array();
    }

    static long size(Stored stored) {
        long size = HEAD_BYTES + Integer.BYTES;
        for (var session : stored.sessions.values()) {
            size += size(session);
        }
        return size;
    }

    static long size(ClientSession session) {
        return SESSION_BYTES + session.answerBytes() + (long) SessionSettings.ANSWER_BYTES * session.answerCount();
    }

    private static int crc(byte[] bytes, int length) {
        var crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    static Stored read(byte[] bytes) {
        var from = ByteBuffer.wrap(bytes);
        if (bytes.length < HEAD_BYTES + Integer.BYTES || from.getInt() != MAGIC) {
            throw new IllegalArgumentException(
                    "these " + bytes.length + " bytes are not stored sessions: pass the result of Sessions.toBytes()");
        }
        int version = from.getInt();
        if (version != VERSION) {
            throw new IllegalArgumentException("stored sessions have version " + version
                    + ", but this release reads only version " + VERSION + ": use the release that wrote them");
        }
        int end = bytes.length - Integer.BYTES;
        if (crc(bytes, end) != from.getInt(end)) {
            throw damaged("their checksum is wrong");
        }
        try {
            return read(from.limit(end));
        } catch (BufferUnderflowException tooShort) {
            throw damaged("they are truncated");
        }
    }

    private static Stored read(ByteBuffer from) {
        var settings = new SessionSettings(from.getInt(), from.getInt(), from.getInt(), from.getLong());
        long timeNanos = from.getLong();
        long lastRegistered = from.getLong();
        int count = from.getInt();
        var sessions = new LinkedHashMap<Long, ClientSession>();
        long lastUsedNanos = 0;
        for (int i = 0; i < count; i++) {
            long id = from.getLong();
            long usedNanos = from.getLong();
            if (id < 1 || id > lastRegistered || usedNanos < lastUsedNanos || usedNanos > timeNanos) {
                throw damaged("session " + id + " has an invalid id or time of last use");
            }
            lastUsedNanos = usedNanos;
            var session = session(from, id, usedNanos);
            if (sessions.put(id, session) != null) {
                throw damaged("session " + id + " occurs twice");
            }
        }
        if (count < 0 || count > settings.maxSessions() || from.hasRemaining()) {
            throw damaged("the count of " + count + " sessions is invalid, or " + from.remaining()
                    + " bytes follow the last session");
        }
        return new Stored(settings, timeNanos, lastRegistered, sessions);
    }

    private static ClientSession session(ByteBuffer from, long id, long usedNanos) {
        var session = new ClientSession(usedNanos, from.getLong());
        int count = from.getInt();
        long last = session.acknowledged();
        for (int i = 0; i < count; i++) {
            long sequence = from.getLong();
            int length = from.getInt();
            if (sequence <= last || length < 0 || length > from.remaining()) {
                throw damaged("the answer to request " + sequence + " of session " + id
                        + " is out of order or has an invalid length");
            }
            last = sequence;
            var answer = new byte[length];
            from.get(answer);
            session.put(sequence, answer);
        }
        return session;
    }

    private static IllegalArgumentException damaged(String what) {
        return new IllegalArgumentException("stored sessions are damaged: " + what
                + ". Start this node on an empty folder, so that it gets a snapshot from another replica");
    }
}
