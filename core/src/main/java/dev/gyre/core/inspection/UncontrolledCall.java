package dev.gyre.core.inspection;

import dev.gyre.core.Problem;
import dev.gyre.core.ServiceProblem;
import dev.gyre.core.inspection.ClassFile.Member;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The kinds of methods in the JDK whose effects a simulation cannot control. */
enum UncontrolledCall {
    CLOCK(
            ServiceProblem.REAL_CLOCK,
            "reads the system clock, which a simulation does not advance. Use NodeContext.nowNanos or wallClockNanos",
            "java/lang/System#(nanoTime|currentTimeMillis)",
            "java/time/\\w+#now\\((?!Ljava/time/Clock;)",
            "java/time/(Clock|InstantSource)#(system|tick[MS])",
            "java/util/(Date|GregorianCalendar)#<init>\\(\\)",
            "java/util/Calendar#getInstance"),
    RANDOM(
            ServiceProblem.UNSEEDED_RANDOM,
            "draws random numbers that a seed cannot replay. Use NodeContext.random",
            "java/lang/(Strict)?Math#random",
            "java/util/(Splittable)?Random#<init>\\(\\)",
            "java/util/UUID#randomUUID",
            "java/util/Collections#shuffle\\(Ljava/util/List;\\)",
            "java/util/concurrent/ThreadLocalRandom#current",
            "java/util/random/RandomGenerator#(of|getDefault)",
            "java/util/random/RandomGeneratorFactory#create\\(\\)",
            "java/security/SecureRandom#(<init>|getInstance)"),
    THREAD(
            ServiceProblem.OWN_THREAD,
            "uses a thread that a simulation cannot schedule. Use NodeContext.background or a timer",
            "java/lang/Thread#(<init>|ofVirtual|ofPlatform|startVirtualThread)",
            "java/util/Timer#<init>",
            "java/util/concurrent/Executors#new",
            "java/util/concurrent/(\\w*ThreadPoolExecutor|ForkJoinPool)#(<init>|commonPool)",
            "java/util/concurrent/Completable\\w+#(\\w+Async\\((?!.*/Executor;)|\\w+Timeout|delayedExecutor)",
            "java/util/[\\w/]+#parallel(Stream)?\\("),
    BLOCKING(
            ServiceProblem.BLOCKING_CALL,
            "blocks the node while no simulated time passes. Use a timer",
            "java/lang/Thread#(sleep|join)",
            "java/lang/Object#wait",
            "java/util/concurrent/TimeUnit#sleep",
            "java/util/concurrent/locks/LockSupport#park",
            "java/util/concurrent/[\\w/]+#(await|take)"),
    IO(
            ServiceProblem.DIRECT_IO,
            "does I/O that simulated faults do not affect. Use NodeContext.storage, network or background",
            "java/nio/file/Files#",
            "java/io/(File(InputStream|OutputStream|Reader|Writer)|RandomAccessFile)#<init>",
            "java/io/Print(Stream|Writer)#<init>\\(Ljava/(lang/String|io/File);",
            "java/io/File#(create|delete|exists|isFile|isDirectory|length|list|mkdir|renameTo)",
            "java/nio/channels/\\w+Channel#open",
            "java/net/\\w*Socket#<init>",
            "java/net/URL#open",
            "java/net/http/HttpClient#send",
            "javax?/sql/\\w+#getConnection",
            "java/lang/(ProcessBuilder#start|Runtime#exec)");

    private final ServiceProblem code;
    private final String explanation;
    private final Pattern methods;

    /** Creates a kind from patterns for the beginning of {@code owner#signature}. */
    UncontrolledCall(ServiceProblem code, String explanation, String... methods) {
        this.code = code;
        this.explanation = explanation;
        this.methods = Pattern.compile(String.join("|", methods));
    }

    /** Returns the problem with calling {@code method}, if there is one. */
    static Optional<Problem> problemOf(Member method) {
        var key = method.owner() + "#" + method.signature();
        var owner = method.owner().substring(method.owner().lastIndexOf('/') + 1);
        var call = method.name().equals("<init>") ? "new " + owner : owner + "." + method.name();
        return Stream.of(values())
                .filter(kind -> kind.methods.matcher(key).lookingAt())
                .findFirst()
                .map(kind -> kind.code.problem(call + " " + kind.explanation));
    }
}
