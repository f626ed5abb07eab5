package dev.gyre.kafka;

import dev.gyre.stream.api.PermanentFailure;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/**
 * What Kafka's client throws, as the job's rules take it: what heals by itself has a {@link TimeoutException} among its causes, and is tried for longer than a mistake. Each tells what failed, why, and what to do.
 */
final class ClientExceptionTranslator {
    /** Of a key in a message: enough to find the record by. */
    private static final int KEY_CHARS = 60;

    private ClientExceptionTranslator() {}

    /** What is behind the wrappers of futures. */
    static Throwable cause(Throwable thrown) {
        var cause = thrown.getCause();
        boolean isWrapper = thrown instanceof ExecutionException || thrown instanceof CompletionException;
        return isWrapper && cause != null ? cause(cause) : thrown;
    }

    /** @param what was to be done, such as "topic "a" cannot be read" */
    static RuntimeException of(String what, ClientProperties brokers, Throwable thrown) {
        var cause = cause(thrown);
        if (cause instanceof PermanentFailure known) {
            return known;
        }
        var text = what + " at " + brokers.servers() + ": " + reason(cause);
        if (isOfOthers(cause)) {
            var waited = new TimeoutException(String.valueOf(cause.getMessage()));
            waited.initCause(cause);
            return new IllegalStateException(text, waited);
        }
        return new IllegalStateException(text, cause);
    }

    /** Whether it may heal while the job waits. A topic that is missing is Kafka's to retry, as another broker may know it; by now it has. */
    private static boolean isOfOthers(Throwable thrown) {
        for (var each = thrown; each != null; each = each.getCause()) {
            if (each instanceof UnknownTopicOrPartitionException) {
                return false;
            }
            if (each instanceof RetriableException) {
                return true;
            }
        }
        return false;
    }

    private static String reason(Throwable cause) {
        return switch (cause) {
            case UnknownTopicOrPartitionException unknown -> "there is no such topic: create it, or correct the name";
            case AuthorizationException refused ->
                "permission is denied (" + refused.getMessage() + "): give it to the user that the job connects as";
            case AuthenticationException refused -> "the brokers do not accept who connects: " + refused.getMessage();
            case org.apache.kafka.common.errors.TimeoutException late ->
                "no broker has answered in time (" + late.getMessage()
                        + "): start it, or correct the servers and their ports";
            case RecordTooLargeException large ->
                large.getMessage() + ": raise max.message.bytes of the topic, and start the job again";
            default -> cause.getCause() == null ? cause.toString() : cause + ", as " + cause.getCause();
        };
    }

    /** Tells a record from others. */
    static String name(ProducerRecord<byte[], byte[]> sent) {
        int bytes = sent.value() == null ? 0 : sent.value().length;
        return "the record of " + bytes + " bytes " + key(sent.key()) + " for topic \"" + sent.topic() + "\"";
    }

    private static String key(byte @Nullable [] key) {
        if (key == null) {
            return "without a key";
        }
        var text = new String(key, StandardCharsets.UTF_8).replaceAll("\\p{Cntrl}", "?");
        return "with key \"" + (text.length() > KEY_CHARS ? text.substring(0, KEY_CHARS) + "…" : text) + "\"";
    }
}
