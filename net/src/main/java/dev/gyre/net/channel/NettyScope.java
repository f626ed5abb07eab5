package dev.gyre.net.channel;

import dev.gyre.core.types.ClassLoaders;
import io.netty.util.concurrent.FastThreadLocal;
import java.util.function.Supplier;

/**
 * The use of Netty on a thread of the application, which must leave no reference to Netty's classes outside their class loader.
 * Such a reference would keep that loader, and the memory of Netty's pools, after a plug-in that contains Gyre has ended.
 *
 * <p>Netty creates two of them: its thread-local variables, and a listener in the JDK's flight recorder. The listener cannot be
 * removed, so it is disabled if Netty can be unloaded, unless the application has set Netty's property for it.
 */
public final class NettyScope {
    private static final String JFR_PROPERTY = "io.netty.jfr.enabled";

    /** The class that reads the property, once, when it is initialized. */
    private static final String JFR_PROPERTY_READER = "io.netty.util.internal.PlatformDependent";

    static {
        if (ClassLoaders.isUnloadable(FastThreadLocal.class)) {
            initializeWithoutFlightRecorder();
        }
    }

    private NettyScope() {}

    private static void initializeWithoutFlightRecorder() {
        // A string constant is the same object in all class loaders, so copies of this class exclude each other.
        synchronized (JFR_PROPERTY) {
            if (System.getProperty(JFR_PROPERTY) != null) {
                return;
            }
            System.setProperty(JFR_PROPERTY, "false");
            try {
                Class.forName(JFR_PROPERTY_READER, true, FastThreadLocal.class.getClassLoader());
            } catch (ClassNotFoundException ignored) {
                // The class is internal. A version of Netty without it still works, but may not be unloaded.
            } finally {
                System.clearProperty(JFR_PROPERTY);
            }
        }
    }

    /** Makes a call, and then removes Netty's variables from the calling thread, unless it had some before. */
    public static <T> T call(Supplier<T> usingNetty) {
        boolean hadVariables = FastThreadLocal.size() > 0;
        try {
            return usingNetty.get();
        } finally {
            if (!hadVariables) {
                FastThreadLocal.removeAll();
            }
        }
    }
}
