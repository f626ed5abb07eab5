package dev.gyre.unloading;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.ObjectName;
import org.slf4j.LoggerFactory;

/**
 * A server that runs a plug-in several times on its main thread, each time in a new class loader, and then prints what is left.
 * Logging belongs to the server, as on Flink. The JVM must track its native memory.
 */
final class PluginHost {
    /** The last line of the report. */
    static final String END = "end of the report";

    private static final int RUNS = 2;

    /** Has room for the buffers that the JDK keeps for the main thread. One chunk of Netty's pool has 4 MiB. */
    static final long TOLERATED_BYTES = 256 << 10;

    /** Allows for idle threads to end, and for finalizers to run. */
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private static final Pattern DIRECT_MEMORY = Pattern.compile("Other \\(reserved=\\d+KB, committed=(\\d+)KB");

    private final Set<Thread> threadsBefore = Thread.getAllStackTraces().keySet();
    private final long bytesBefore = directBytes();
    private final List<WeakReference<ClassLoader>> loaders = new ArrayList<>();
    private int threadsInUse;
    private long bytesInUse;

    /** Where Gyre and its libraries are. */
    enum Layout {
        /** In the class loader of each plug-in. */
        BUNDLED,
        /** In the system class loader, which is the parent of the plug-ins' loaders. */
        SHARED
    }

    /** A loader that defines the chosen classes of the class path itself, and leaves the others to its parent. */
    private static final class Loader extends URLClassLoader {
        private final Predicate<String> isOwn;

        Loader(ClassLoader parent, Predicate<String> isOwn) throws IOException {
            super(classPath(), parent);
            this.isOwn = isOwn;
        }

        private static URL[] classPath() throws IOException {
            var urls = new ArrayList<URL>();
            for (var entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
                urls.add(Path.of(entry).toUri().toURL());
            }
            return urls.toArray(URL[]::new);
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!isOwn.test(name)) {
                return getParent().loadClass(name);
            }
            synchronized (getClassLoadingLock(name)) {
                var loaded = findLoadedClass(name);
                return loaded == null ? findClass(name) : loaded;
            }
        }
    }

    private PluginHost() {}

    /** Takes the name of the plug-in's class, the layout and a folder. */
    public static void main(String[] args) throws Exception {
        LoggerFactory.getLogger(PluginHost.class).info("starting {}", args[0]);
        var host = new PluginHost();
        var system = ClassLoader.getSystemClassLoader();
        boolean isShared = Layout.valueOf(args[1]) == Layout.SHARED;
        for (int run = 0; run < RUNS; run++) {
            var folder = Files.createDirectory(Path.of(args[2], "run-" + run));
            host.run(new Loader(system, isShared ? PluginHost::isOfPlugin : PluginHost::isBundled), args[0], folder);
        }
        host.report();
    }

    private static boolean isOfPlugin(String name) {
        return name.startsWith("dev.gyre.unloading.");
    }

    private static boolean isBundled(String name) {
        return !name.matches("(javax?|jdk|sun|com\\.sun|org\\.(slf4j|w3c|xml))\\..*");
    }

    @SuppressWarnings("unchecked") // a plug-in can share only the JDK's types with this class
    private void run(Loader loader, String plugin, Path folder) throws Exception {
        var thread = Thread.currentThread();
        var outer = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try (loader) {
            loaders.add(new WeakReference<>(loader));
            var program = loader.loadClass(plugin).getConstructor().newInstance();
            ((BiConsumer<Path, Runnable>) program).accept(folder, this::measureUse);
        } finally {
            thread.setContextClassLoader(outer);
        }
    }

    private void measureUse() {
        threadsInUse = newThreads().size();
        bytesInUse = directBytes() - bytesBefore;
    }

    private void report() throws InterruptedException {
        long startNanos = System.nanoTime();
        do {
            Thread.sleep(200);
            System.gc();
        } while (System.nanoTime() - startNanos < PATIENCE.toNanos()
                && (keptLoaders() > 0 || !newThreads().isEmpty() || directBytes() - bytesBefore > TOLERATED_BYTES));
        System.out.println("threads in use: " + threadsInUse);
        System.out.println("direct bytes in use: " + bytesInUse);
        System.out.println("loaders left: " + keptLoaders());
        System.out.println("threads left: " + newThreads());
        System.out.println("direct bytes left: " + (directBytes() - bytesBefore));
        System.out.println(END);
    }

    private long keptLoaders() {
        return loaders.stream().filter(loader -> !loader.refersTo(null)).count();
    }

    private List<String> newThreads() {
        var threads = new HashSet<>(Thread.getAllStackTraces().keySet());
        threads.removeAll(threadsBefore);
        return threads.stream().map(Thread::getName).sorted().toList();
    }

    /** Returns the memory from {@code Unsafe.allocateMemory}. The JDK's buffer pool does not count all that Netty takes. */
    private static long directBytes() {
        try {
            var summary = (String) ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "vmNativeMemory",
                            new Object[] {new String[] {"summary"}},
                            new String[] {String[].class.getName()});
            if (!summary.contains("Total:")) {
                throw new IllegalStateException(summary);
            }
            var other = DIRECT_MEMORY.matcher(summary);
            return other.find() ? Long.parseLong(other.group(1)) << 10 : 0;
        } catch (JMException e) {
            throw new IllegalStateException(e);
        }
    }
}
