package dev.gyre.core.log;

import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.LocationAwareLogger;

/**
 * A logger that passes each message and each exception through {@link LogText}. Almost any line may quote a client, through a name
 * or the message of an exception, so no caller has to know which do. Thread-safe.
 */
@SuppressWarnings(
        "deprecation") // its successor is missing from SLF4J 1.7, which a Flink cluster imposes on the operators
public final class SafeLogger extends org.slf4j.helpers.MarkerIgnoringBase {
    private static final long serialVersionUID = 1L;

    private final transient Logger target;

    SafeLogger(Logger target) {
        this.target = target;
        name = target.getName();
    }

    /** Returns the logger of a class. */
    public static Logger of(Class<?> owner) {
        return new SafeLogger(LoggerFactory.getLogger(owner));
    }

    private void write(
            int level, BiConsumer<String, @Nullable Throwable> method, String format, @Nullable Object[] arguments) {
        var event = MessageFormatter.arrayFormat(format, arguments);
        var line = LogText.line(String.valueOf(event.getMessage()));
        var failure = event.getThrowable() == null ? null : LogText.trace(event.getThrowable(), LogText::line);
        if (target instanceof LocationAwareLogger located) { // so that a backend names the caller, and not this class
            located.log(null, SafeLogger.class.getName(), level, line, null, failure);
        } else {
            method.accept(line, failure);
        }
    }

    @Override
    public boolean isTraceEnabled() {
        return target.isTraceEnabled();
    }

    @Override
    public void trace(@Nullable String message) {
        trace("{}", message);
    }

    @Override
    public void trace(@Nullable String message, @Nullable Throwable failure) {
        trace("{}", message, failure);
    }

    @Override
    public void trace(String format, @Nullable Object argument) {
        trace(format, new @Nullable Object[] {argument});
    }

    @Override
    public void trace(String format, @Nullable Object first, @Nullable Object second) {
        trace(format, new @Nullable Object[] {first, second});
    }

    @Override
    public void trace(String format, @Nullable Object... arguments) {
        if (isTraceEnabled()) {
            write(LocationAwareLogger.TRACE_INT, target::trace, format, arguments);
        }
    }

    @Override
    public boolean isDebugEnabled() {
        return target.isDebugEnabled();
    }

    @Override
    public void debug(@Nullable String message) {
        debug("{}", message);
    }

    @Override
    public void debug(@Nullable String message, @Nullable Throwable failure) {
        debug("{}", message, failure);
    }

    @Override
    public void debug(String format, @Nullable Object argument) {
        debug(format, new @Nullable Object[] {argument});
    }

    @Override
    public void debug(String format, @Nullable Object first, @Nullable Object second) {
        debug(format, new @Nullable Object[] {first, second});
    }

    @Override
    public void debug(String format, @Nullable Object... arguments) {
        if (isDebugEnabled()) {
            write(LocationAwareLogger.DEBUG_INT, target::debug, format, arguments);
        }
    }

    @Override
    public boolean isInfoEnabled() {
        return target.isInfoEnabled();
    }

    @Override
    public void info(@Nullable String message) {
        info("{}", message);
    }

    @Override
    public void info(@Nullable String message, @Nullable Throwable failure) {
        info("{}", message, failure);
    }

    @Override
    public void info(String format, @Nullable Object argument) {
        info(format, new @Nullable Object[] {argument});
    }

    @Override
    public void info(String format, @Nullable Object first, @Nullable Object second) {
        info(format, new @Nullable Object[] {first, second});
    }

    @Override
    public void info(String format, @Nullable Object... arguments) {
        if (isInfoEnabled()) {
            write(LocationAwareLogger.INFO_INT, target::info, format, arguments);
        }
    }

    @Override
    public boolean isWarnEnabled() {
        return target.isWarnEnabled();
    }

    @Override
    public void warn(@Nullable String message) {
        warn("{}", message);
    }

    @Override
    public void warn(@Nullable String message, @Nullable Throwable failure) {
        warn("{}", message, failure);
    }

    @Override
    public void warn(String format, @Nullable Object argument) {
        warn(format, new @Nullable Object[] {argument});
    }

    @Override
    public void warn(String format, @Nullable Object first, @Nullable Object second) {
        warn(format, new @Nullable Object[] {first, second});
    }

    @Override
    public void warn(String format, @Nullable Object... arguments) {
        if (isWarnEnabled()) {
            write(LocationAwareLogger.WARN_INT, target::warn, format, arguments);
        }
    }

    @Override
    public boolean isErrorEnabled() {
        return target.isErrorEnabled();
    }

    @Override
    public void error(@Nullable String message) {
        error("{}", message);
    }

    @Override
    public void error(@Nullable String message, @Nullable Throwable failure) {
        error("{}", message, failure);
    }

    @Override
    public void error(String format, @Nullable Object argument) {
        error(format, new @Nullable Object[] {argument});
    }

    @Override
    public void error(String format, @Nullable Object first, @Nullable Object second) {
        error(format, new @Nullable Object[] {first, second});
    }

    @Override
    public void error(String format, @Nullable Object... arguments) {
        if (isErrorEnabled()) {
            write(LocationAwareLogger.ERROR_INT, target::error, format, arguments);
        }
    }
}
