package dev.gyre.core.loop;

import dev.gyre.core.Message;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Logs exceptions of a service that are no answers: with the type, sender and number of the message, never with what it holds, which may be large or secret. The same
 * one again and again is counted.
 */
final class ServiceExceptionLog {
    /** Texts of exceptions may quote what a message holds. */
    private static final int MAX_TEXT = 200;

    /** More kinds than this are rare, and no reason to fill the memory; the oldest is told anew. */
    private static final int MAX_KINDS = 100;

    private final Logger log;
    private final String nodeId;
    private final Map<Kind, Long> counts = new LinkedHashMap<>();

    /** Where an exception comes from; its text may differ each time. */
    private record Kind(
            String message, String type, @Nullable StackTraceElement place) {}

    ServiceExceptionLog(Logger log, String nodeId) {
        this.log = log;
        this.nodeId = nodeId;
    }

    /** Logs a failure: the first of its kind with its stack, and then each time that their number has doubled. */
    void log(@Nullable Message<?> request, Throwable failure) {
        var message = request == null ? "a signal" : "\"" + typeOf(request.payload()) + "\"";
        var stack = failure.getStackTrace();
        var kind = new Kind(message, failure.getClass().getName(), stack.length == 0 ? null : stack[0]);
        long count = counts.merge(kind, 1L, Long::sum);
        if (counts.size() > MAX_KINDS) {
            counts.remove(counts.keySet().iterator().next());
        }
        var what = request == null ? message : message + " " + origin(request);
        if (count == 1) {
            log.error("{} failed on {}", nodeId, what, brief(failure));
        } else if (Long.bitCount(count) == 1) {
            log.error("{} failed on {}: {}; {} times so far", nodeId, what, text(failure), count);
        }
    }

    private static String origin(Message<?> request) {
        var id = request.body().msgId();
        return (id.isPresent() ? "#" + id.getAsLong() + " " : "") + "from " + cut(request.src());
    }

    /** How a message or a signal is called where its content is not to be seen. */
    static String typeOf(@Nullable Object content) {
        return content == null ? "null" : content.getClass().getSimpleName();
    }

    /** A signal by its type and its numbers, such as the index of an entry. */
    static String nameOf(@Nullable Object signal) {
        var numbers = new StringJoiner(", ", "[", "]").setEmptyValue("");
        if (signal instanceof Record) {
            for (var component : signal.getClass().getRecordComponents()) {
                var accessor = component.getAccessor();
                if ((component.getType() == long.class || component.getType() == int.class)
                        && accessor.trySetAccessible()) {
                    try {
                        numbers.add(component.getName() + "=" + accessor.invoke(signal));
                    } catch (ReflectiveOperationException e) {
                        numbers.add(component.getName() + " cannot be had: " + e.getCause());
                    }
                }
            }
        }
        return typeOf(signal) + numbers;
    }

    /** An exception in a few words. */
    static String text(Throwable failure) {
        return cut(failure.toString());
    }

    /** The beginning of a text that may be of any length. */
    static String cut(String text) {
        return text.length() <= MAX_TEXT ? text : text.substring(0, MAX_TEXT) + "… (" + text.length() + " characters)";
    }

    /** The failure itself, unless it or one of its causes has a long text. */
    private static Throwable brief(Throwable failure) {
        for (var each = failure; each != null; each = each.getCause()) {
            if (each.toString().length() > MAX_TEXT) {
                return new Brief(failure);
            }
        }
        return failure;
    }

    /** Stands for an exception, with the beginning of its text. */
    private static final class Brief extends Exception {
        private static final long serialVersionUID = 1L;

        Brief(Throwable whole) {
            super(text(whole), whole.getCause() == null ? null : new Brief(whole.getCause()), false, true);
            setStackTrace(whole.getStackTrace());
        }
    }
}
