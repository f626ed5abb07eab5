package dev.gyre.rules;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.lang.ArchCondition;
import dev.gyre.testsupport.EveryCommit;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Checks that protocol code behaves identically on every run of a seed. Only the hosts listed here may read clocks,
 * start threads or draw unseeded random numbers.
 */
@EveryCommit
class DeterminismTest {
    private static final JavaClasses CLASSES = Project.classes();

    /** The packages that may read clocks, start threads and do I/O. */
    private static final String[] HOSTS = {
        "dev.gyre.core.host..",
        "dev.gyre.core.config..", // reads the settings of hosts
        "dev.gyre.core.security..", // reloads the credentials of hosts and clients from files
        "dev.gyre.core.thread..", // the threads that call back the application
        "dev.gyre.net..",
        "dev.gyre.admin..", // a client, which waits for the answers of nodes
        "dev.gyre.replica.thread..", // lets the threads of an application use a replica or a client
        "dev.gyre.kafka..", // waits for brokers so that no worker has to
        "dev.gyre.flink..",
        "dev.gyre.stream.http..", // a front end to LocalJob, for any thread: see LayersTest
        "dev.gyre.stream.local..", // lets the threads of an application wait for a LocalJob
        "dev.gyre.stream.routes..", // serves requests with the futures of a handle, and waits for remote jobs
        "dev.gyre.stream.connector..", // the threads on which connectors wait for other systems
        "dev.gyre.stream.writeahead..", // waits for the destinations of sinks so that no worker has to
        "dev.gyre.rocksdb..", // keeps working files, which the threads of a process share
        "dev.gyre.s3..", // waits for object stores, on the background threads of a node
        "dev.gyre.jdbc..", // waits for databases so that no worker has to
        "dev.gyre.postgres..", // waits for the log of a database
        "dev.gyre.registry..", // waits for a schema registry
        "dev.gyre.orders..", // starts servers, and customers who order by the clock
        "dev.gyre.operator", // the reconciler, which passes the time to the pure planner
        "dev.gyre.operator.job..", // waits for the answers of jobs
        "dev.gyre.operator.kube..", // waits for the Kubernetes API server
        "dev.gyre.operator.security..", // generates keys and tokens
        "dev.gyre.junit.repeat..", // waits for a second JVM
        "dev.gyre.maelstrom.process..",
        "dev.gyre.maelstrom.cli..",
        "dev.gyre.bench.."
    };

    /** The classes outside these packages that may use threads or clocks, each with its reason. */
    private static final Set<String> HOST_CLASSES = Set.of(
            "dev.gyre.stream.async.CommitThread", // likewise for the destination of a sink
            "dev.gyre.replica.Replica", // returns futures, and may be called from any thread
            "dev.gyre.replica.ReplicaClient", // likewise
            "dev.gyre.replica.ReplicaTraining", // waits for the replicas and clients that it starts
            "dev.gyre.replica.state.CallWatchdog", // interrupts a call that does not end, except in a simulation
            "dev.gyre.stream.LocalJob", // starts a job on threads, and may be called from any thread
            "dev.gyre.stream.handle.JobHandle", // returns futures
            "dev.gyre.stream.node.NodeHandle", // returns futures, and may be called from any thread
            "dev.gyre.stream.node.NodeCalls", // times out the calls of other threads
            "dev.gyre.stream.LocalJob$Rehearsal", // starts a warm-up job and waits for it
            "dev.gyre.stream.hosted.HostedState", // stops loading when another engine cancels its task
            "dev.gyre.stream.testing.Patience", // waits for the threads of a source under test
            "dev.gyre.stream.files.StoreFetcher", // reads a bucket on a background thread, and dates missing files
            "dev.gyre.stream.files.StagedParts", // draws names that no other process uses
            "dev.gyre.stream.files.StagedPublisher", // likewise
            "dev.gyre.stream.files.FileStat", // compares a file's modification time with the machine's clock
            "dev.gyre.stream.state.HeapGauge$Jvm", // measures garbage collection, to fail a job that is out of memory
            "dev.gyre.stream.testing.SimulatedCalls", // returns futures, which the calling worker completes
            "dev.gyre.stream.testing.SinkKit", // waits for writers that commit in the background
            "dev.gyre.core.harness.ShrinkBudget", // limits the real time for shrinking a failure
            "dev.gyre.core.search.Sweep", // runs seeds on all cores, for a given time
            "dev.gyre.core.simulation.ExitGuard", // finds the thread of a node that has called System.exit
            "dev.gyre.core.simulation.StepWatchdog", // interrupts a step that does not end
            "dev.gyre.core.simulation.NodeThread", // refuses calls from other threads
            "dev.gyre.examples.kv.Kv", // a command line client, which waits for replies
            "dev.gyre.examples.sqlite.SqliteServer", // runs a replica until the JVM shuts down
            "dev.gyre.examples.leases.LockService", // a command line client, which times its lease
            "dev.gyre.core.codec.DeepStack"); // parses deeply nested JSON on a thread with a large stack

    private static final Set<String> FORBIDDEN_CALLS = Set.of(
            "java.lang.System.nanoTime",
            "java.lang.System.currentTimeMillis",
            "java.time.Instant.now",
            "java.time.LocalDateTime.now",
            "java.time.ZonedDateTime.now",
            "java.lang.Math.random",
            "java.util.UUID.randomUUID",
            "java.util.concurrent.ThreadLocalRandom.current");

    private static final List<String> FORBIDDEN_TYPES = List.of(
            "java.lang.Thread",
            "java.util.concurrent.Executors",
            "java.util.concurrent.ForkJoinPool",
            "java.util.concurrent.CompletableFuture",
            "java.security.SecureRandom");

    /** Their iteration order is salted, or depends on identity hash codes. */
    private static final Set<String> UNORDERED = Set.of(
            "java.util.HashMap.<init>",
            "java.util.HashSet.<init>",
            "java.util.Map.of",
            "java.util.Map.ofEntries",
            "java.util.Map.copyOf",
            "java.util.Set.of",
            "java.util.Set.copyOf",
            "java.util.stream.Collectors.toSet",
            "java.util.stream.Collectors.groupingBy");

    private static final Set<String> ITERATIONS = Set.of(
            "java.util.Map.entrySet",
            "java.util.Map.keySet",
            "java.util.Map.values",
            "java.util.Map.forEach",
            "java.util.Set.iterator",
            "java.util.Set.stream",
            "java.util.Set.forEach",
            "java.util.HashMap.entrySet",
            "java.util.HashMap.keySet",
            "java.util.HashMap.values",
            "java.util.HashSet.iterator");

    /** Matches the end of a string literal, from a format specifier whose result depends on the locale. */
    private static final String LOCALIZED = "%[-+,.$\\d]*[defgtS](?:[^\"\\\\\n]|\\\\.|\"\\s*\\+\\s*\")*+\"";

    private static final Pattern FORMAT_WITHOUT_LOCALE =
            Pattern.compile(LOCALIZED + "\\)?\\s*\\.formatted\\(|\\.(?:format|printf)\\(\\s*\"[^\n]*?" + LOCALIZED);

    private static String target(JavaAccess<?> access) {
        return access.getTargetOwner().getName() + "." + access.getName();
    }

    private static boolean accesses(JavaClass type, Set<String> targets) {
        return type.getAccessesFromSelf().stream().anyMatch(access -> targets.contains(target(access)));
    }

    private static DescribedPredicate<JavaAccess<?>> forbidden() {
        return DescribedPredicate.describe("not deterministic", access -> {
            boolean isUnseeded = access.getTarget().getFullName().equals("java.util.Random.<init>()")
                    || access.getTarget().getFullName().equals("java.util.Collections.shuffle(java.util.List)");
            return isUnseeded
                    || FORBIDDEN_CALLS.contains(target(access))
                    || FORBIDDEN_TYPES.contains(access.getTargetOwner().getName());
        });
    }

    @Test
    void protocolCodeReadsNoClockStartsNoThreadAndDrawsNoUnseededNumber() {
        noClasses()
                .that()
                .resideOutsideOfPackages(HOSTS)
                .and(DescribedPredicate.describe(
                        "are not host classes", (JavaClass type) -> !HOST_CLASSES.contains(type.getName())))
                .should()
                .accessTargetWhere(forbidden())
                .check(CLASSES);
    }

    /** Some locales have other digits, which must not reach the name of a file or a trace. */
    @Test
    void numbersAreNotFormattedInTheDefaultLocale() throws IOException {
        var faults = new ArrayList<String>();
        for (var file : Project.sources()) {
            var name = Project.name(file);
            if (Project.LIBRARIES.stream().anyMatch(library -> name.startsWith(library + "/src/main/java/"))
                    && FORMAT_WITHOUT_LOCALE.matcher(Files.readString(file)).find()) {
                faults.add(name);
            }
        }
        assertThat(faults)
                .as("files that must use String.format(Locale.ROOT, …)")
                .isEmpty();
    }

    @Test
    void classThatUsesAnUnorderedCollectionIteratesOverNone() {
        var iterates = DescribedPredicate.describe(
                "use an unordered map or set, and iterate over maps or sets",
                (JavaClass type) -> accesses(type, UNORDERED) && accesses(type, ITERATIONS));
        noClasses()
                .that()
                .resideOutsideOfPackages(HOSTS)
                .and()
                .doNotHaveSimpleName("SecondJvm") // finds out which order this JVM has
                .should(ArchCondition.from(iterates))
                .because("its order would change from run to run: use a linked, sorted or indexed one")
                .check(CLASSES);
    }
}
