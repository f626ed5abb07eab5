package dev.gyre.maelstrom.workload;

import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * A client's side of its conversation with a node: one operation at a time, each of one or more requests. A pure state machine.
 * An error reply or a timeout ends the operation without asking the session.
 */
@FunctionalInterface
public interface Session<I, O> {
    /** Begins an operation. */
    Step<O> begin(I input);

    /** Understands a reply whose shape was checked, and may still reject it. */
    @FunctionalInterface
    interface Reader<T> {
        /** What the reply means. */
        T read(ObjectNode reply) throws MalformedReply;
    }

    /** The next step of an operation. */
    sealed interface Step<O> {
        /** An operation that is one request and one reply, as most are. */
        static <O> Step<O> call(ObjectNode body, ReplySchema schema, Reader<O> output) {
            return new Ask<>(body, schema, reply -> new Done<>(output.read(reply)));
        }

        /**
         * Send a request; its {@code msg_id} is added on the way.
         *
         * @param schema the shape of the reply
         * @param then gives the step that follows the reply
         */
        record Ask<O>(ObjectNode body, ReplySchema schema, Reader<Step<O>> then) implements Step<O> {
            /**
             * Goes on with the operation after a reply.
             *
             * @param reply the reply's body; its type is not {@code error}
             * @throws MalformedReply when the reply does not have the shape that it must have
             */
            public Step<O> next(ObjectNode reply) throws MalformedReply {
                schema.check(reply);
                return then.read(reply);
            }
        }

        /** The operation was served. */
        record Done<O>(O output) implements Step<O> {}
    }
}
