package dev.gyre.workloads.spec;

import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * The protocol logic of one client, as a pure state machine. It runs one operation at a time, each consisting of one or
 * more requests. An error reply or a timeout ends the operation without consulting the session.
 */
@FunctionalInterface
public interface Session<I, O> {
    /** Begins an operation. */
    Step<O> begin(I input);

    /** Interprets a reply that has passed its schema check, and may still reject it. */
    @FunctionalInterface
    interface Reader<T> {
        /** Returns the meaning of the reply. */
        T read(ObjectNode reply) throws MalformedReply;
    }

    /** The next step of an operation. */
    sealed interface Step<O> {
        /** Returns an operation that consists of a single request and its reply. */
        static <O> Step<O> call(ObjectNode body, ReplySchema schema, Reader<O> output) {
            return new Ask<>(body, schema, reply -> new Done<>(output.read(reply)));
        }

        /**
         * A step that sends a request. The engine adds the {@code msg_id}.
         *
         * @param body the request
         * @param schema the schema of the reply
         * @param then computes the next step from the reply
         */
        record Ask<O>(ObjectNode body, ReplySchema schema, Reader<Step<O>> then) implements Step<O> {
            /**
             * Returns the next step after a reply.
             *
             * @param reply the body of a reply that is not an error
             * @throws MalformedReply if the reply does not match the schema
             */
            public Step<O> next(ObjectNode reply) throws MalformedReply {
                schema.check(reply);
                return then.read(reply);
            }
        }

        /** The final step of a successful operation. */
        record Done<O>(O output) implements Step<O> {}
    }
}
