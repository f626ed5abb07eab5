package dev.gyre.net.host;

import dev.gyre.core.log.SafeLogger;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import org.slf4j.Logger;

/**
 * Handles SIGTERM and SIGINT, so that a node can shut down gracefully and then exit with code 0. With a shutdown hook
 * instead, the JVM would exit with the signal's code.
 *
 * <p>{@code sun.misc.Signal} is used by reflection, because the compiler's warning about it cannot be suppressed.
 */
public final class ShutdownSignals {
    private static final Logger log = SafeLogger.of(ShutdownSignals.class);

    private ShutdownSignals() {}

    /** Runs {@code action} on a new thread whenever the process receives one of the two signals. */
    public static void handle(Runnable action) {
        try {
            var signal = Class.forName("sun.misc.Signal");
            var handler = Class.forName("sun.misc.SignalHandler");
            InvocationHandler onCall = (self, method, arguments) -> {
                if (method.getDeclaringClass() == Object.class) {
                    return method.invoke(action, arguments);
                }
                action.run();
                return null;
            };
            var proxy =
                    Proxy.newProxyInstance(ShutdownSignals.class.getClassLoader(), new Class<?>[] {handler}, onCall);
            for (var name : List.of("TERM", "INT")) {
                var each = signal.getConstructor(String.class).newInstance(name);
                signal.getMethod("handle", signal, handler).invoke(null, each, proxy);
            }
        } catch (ReflectiveOperationException e) {
            log.warn(
                    "this JVM cannot handle signals ({}), so SIGTERM stops the node without a graceful shutdown",
                    e.toString());
        }
    }
}
