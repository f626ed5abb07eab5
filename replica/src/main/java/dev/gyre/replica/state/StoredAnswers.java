package dev.gyre.replica.state;

import dev.gyre.core.json.JsonRecords;
import dev.gyre.raft.session.AnswerCodec;
import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.replica.wire.Answer;
import dev.gyre.replica.wire.Binary;
import dev.gyre.replica.wire.JsonProtocol;

/**
 * The form in which sessions store answers. Their sizes decide when a session is full, so they are JSON for as long as
 * members of release 0.2.0 may apply the same entries.
 */
record StoredAnswers(Counters counters, JsonProtocol json) implements AnswerCodec<Answer> {
    private static final class Lazy {
        static final JsonRecords<ReplicaProtocol> JSON = JsonRecords.of(ReplicaProtocol.class);
    }

    @Override
    public byte[] encode(Answer answer) {
        return counters.isBinary
                ? Binary.encode(answer, answer.sizeBytes(), Answer::write)
                : Lazy.JSON.encode(json.toPublic(answer).orThrow());
    }

    @Override
    public Answer decode(byte[] bytes) {
        return bytes.length > 0 && bytes[0] == '{'
                ? json.toAnswer(Lazy.JSON.decode(bytes))
                : Binary.decode("a stored answer", bytes, Answer::read);
    }
}
