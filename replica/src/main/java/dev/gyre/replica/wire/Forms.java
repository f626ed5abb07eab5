package dev.gyre.replica.wire;

import dev.gyre.core.codec.CompactForm;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The binary forms of the messages that carry commands, replies and events. They read the bytes of clients. */
final class Forms {
    private Forms() {}

    interface ForClients<T> extends CompactForm<T> {
        @Override
        default boolean isForClients() {
            return true;
        }
    }

    static final class OfSubmit implements ForClients<Wire.Submit> {
        @Override
        public boolean fits(Wire.Submit submit) {
            return submit.sender() == null;
        }

        @Override
        public void write(Wire.Submit submit, DataOutput out) throws IOException {
            Binary.writeText(submit.group(), out);
            out.writeLong(submit.session());
            out.writeLong(submit.first());
            out.writeLong(submit.acknowledged());
            out.writeBoolean(submit.isOrdered());
            Binary.writeList(submit.commands(), Command::write, out);
        }

        @Override
        public Wire.Submit read(ByteBuffer in) {
            return new Wire.Submit(
                    Binary.readText(in),
                    in.getLong(),
                    in.getLong(),
                    in.getLong(),
                    in.get() != 0,
                    Binary.readList(Command::read, in));
        }
    }

    static final class OfQuery implements ForClients<Wire.Query> {
        @Override
        public void write(Wire.Query query, DataOutput out) throws IOException {
            Binary.writeText(query.group(), out);
            Binary.writeBytes(query.command(), out);
        }

        @Override
        public Wire.Query read(ByteBuffer in) {
            return new Wire.Query(Binary.readText(in), Binary.readBytes(in));
        }
    }

    static final class OfQueries implements ForClients<Wire.Queries> {
        @Override
        public void write(Wire.Queries queries, DataOutput out) throws IOException {
            Binary.writeText(queries.group(), out);
            Binary.writeList(queries.commands(), Binary::writeBytes, out);
        }

        @Override
        public Wire.Queries read(ByteBuffer in) {
            return new Wire.Queries(Binary.readText(in), Binary.readList(Binary::readBytes, in));
        }
    }

    static final class OfAnswers implements ForClients<Wire.Answers> {
        @Override
        public void write(Wire.Answers answers, DataOutput out) throws IOException {
            Binary.writeList(answers.answers(), Answer::write, out);
        }

        @Override
        public Wire.Answers read(ByteBuffer in) {
            return new Wire.Answers(Binary.readList(Answer::read, in));
        }
    }

    static final class OfEvents implements ForClients<Wire.Events> {
        @Override
        public void write(Wire.Events events, DataOutput out) throws IOException {
            out.writeLong(events.identity());
            out.writeLong(events.index());
            Binary.writeList(events.events(), Notice::write, out);
        }

        @Override
        public Wire.Events read(ByteBuffer in) {
            return new Wire.Events(in.getLong(), in.getLong(), Binary.readList(Notice::read, in));
        }
    }
}
