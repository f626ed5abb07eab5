package dev.gyre.flink;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.gyre.testsupport.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.apache.flink.api.common.JobID;
import org.apache.flink.client.ClientUtils;
import org.apache.flink.client.program.PackagedProgram;
import org.apache.flink.client.program.rest.RestClusterClient;
import org.apache.flink.configuration.ConfigUtils;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.CoreOptions;
import org.apache.flink.configuration.DeploymentOptions;
import org.apache.flink.configuration.PipelineOptions;
import org.apache.flink.configuration.PipelineOptionsInternal;
import org.apache.flink.configuration.StateRecoveryOptions;
import org.apache.flink.core.execution.CheckpointType;
import org.apache.flink.core.execution.DefaultExecutorServiceLoader;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.runtime.entrypoint.StandaloneSessionClusterEntrypoint;
import org.apache.flink.runtime.taskexecutor.TaskManagerRunner;
import org.awaitility.core.ConditionFactory;

/**
 * A Flink session cluster on the loopback interface, as users have it. The job manager and the task managers are JVMs whose class
 * path has only Flink and logging, and a program reaches them as a {@link JobJar}.
 *
 * <p>Each task manager has a heap of 384 MB and two slots. State is in RocksDB. Checkpoints are incremental and retained, and are
 * taken only on the test's request and at the end of a job.
 */
final class FlinkProcesses implements AutoCloseable {
    private static final String LOOPBACK = "127.0.0.1";

    /** The settings that do not depend on ports and folders. The sizes are those that Flink's start scripts would pass. */
    private static final String SETTINGS = """
            heartbeat.interval: 500 ms
            heartbeat.timeout: 15 s
            rest.retry.delay: 200 ms
            web.refresh-interval: 100 ms
            rest.retry.max-attempts: 300
            cluster.registration.error-delay: 500 ms
            cluster.registration.refused-registration-delay: 500 ms
            cluster.registration.max-timeout: 2 s
            taskmanager.numberOfTaskSlots: 2
            taskmanager.load-balance.mode: SLOTS
            taskmanager.slot.timeout: 3 s
            taskmanager.cpu.cores: 2
            taskmanager.memory.framework.heap.size: 128 mb
            taskmanager.memory.task.heap.size: 256 mb
            taskmanager.memory.framework.off-heap.size: 128 mb
            taskmanager.memory.task.off-heap.size: 0 mb
            taskmanager.memory.network.min: 64 mb
            taskmanager.memory.network.max: 64 mb
            taskmanager.memory.managed.size: 256 mb
            taskmanager.memory.jvm-metaspace.size: 256 mb
            taskmanager.memory.jvm-overhead.min: 192 mb
            taskmanager.memory.jvm-overhead.max: 192 mb
            state.backend.type: rocksdb
            execution.checkpointing.incremental: true
            execution.checkpointing.externalized-checkpoint-retention: RETAIN_ON_CANCELLATION
            restart-strategy.type: fixed-delay
            restart-strategy.fixed-delay.attempts: 5
            restart-strategy.fixed-delay.delay: 1 s
            """;

    private static final List<String> JVM_OPTIONS = List.of(
            "-Xmx384m",
            "-XX:MaxDirectMemorySize=192m",
            "-XX:MaxMetaspaceSize=256m",
            "-XX:+UseSerialGC",
            "--add-opens=java.base/java.lang=ALL-UNNAMED",
            "--add-opens=java.base/java.nio=ALL-UNNAMED",
            "--add-opens=java.base/java.util=ALL-UNNAMED");

    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path folder;
    private final Duration patience;
    private final List<String> jvmOptions;
    private final int restPort = FreePorts.next();
    private final Map<String, String> settings = new TreeMap<>();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final RestClusterClient<String> client;
    private final List<Jvm> taskManagers = new ArrayList<>();
    private Jvm jobManager;
    private int started;

    /**
     * Starts the job manager.
     *
     * @param folder a new folder for logs, checkpoints and temporary files
     * @param patience the time that each step may take
     * @param jvmOptions further options of all processes
     */
    FlinkProcesses(Path folder, Duration patience, List<String> jvmOptions) throws Exception {
        this.folder = Files.createDirectory(folder);
        this.patience = patience;
        this.jvmOptions = jvmOptions;
        SETTINGS.lines().map(line -> line.split(": ", 2)).forEach(setting -> settings.put(setting[0], setting[1]));
        List.of(
                        "rest.address",
                        "rest.bind-address",
                        "jobmanager.rpc.address",
                        "jobmanager.bind-host",
                        "taskmanager.host",
                        "taskmanager.bind-host")
                .forEach(address -> settings.put(address, LOOPBACK));
        settings.put("jobmanager.rpc.port", String.valueOf(FreePorts.next()));
        settings.put("rest.port", String.valueOf(restPort));
        settings.put("io.tmp.dirs", folder.toString());
        settings.put("web.tmpdir", folder.toString());
        settings.put("execution.checkpointing.dir", checkpoints().toUri().toString());
        settings.put("execution.checkpointing.timeout", patience.toSeconds() + " s");
        Files.write(
                folder.resolve("config.yaml"),
                settings.entrySet().stream()
                        .map(setting -> setting.getKey() + ": " + setting.getValue())
                        .toList());
        client = new RestClusterClient<>(Configuration.fromMap(settings), "processes");
        jobManager = launch("job-manager", StandaloneSessionClusterEntrypoint.class);
    }

    private Path checkpoints() {
        return folder.resolve("checkpoints");
    }

    private Jvm launch(String name, Class<?> main) throws IOException {
        var arguments = new ArrayList<>(JVM_OPTIONS);
        arguments.addAll(jvmOptions);
        arguments.add("-Djava.io.tmpdir=" + folder);
        arguments.add("-Dorg.slf4j.simpleLogger.showDateTime=true");
        arguments.addAll(List.of(main.getName(), "--configDir", folder.toString()));
        return new Jvm(folder.resolve(name + ".log"), ClassPaths.flink(), arguments);
    }

    Jvm jobManager() {
        return jobManager;
    }

    Jvm startTaskManager() throws IOException {
        taskManagers.add(launch("task-manager-" + ++started, TaskManagerRunner.class));
        return taskManagers.getLast();
    }

    /** Kills the oldest task manager with SIGKILL, and returns its exit status. */
    int killTaskManager() {
        return taskManagers.removeFirst().kill();
    }

    /** Kills the job manager with SIGKILL, starts one that knows no jobs, and returns the exit status of the first. */
    int replaceJobManager() throws IOException {
        int status = jobManager.kill();
        jobManager = launch("job-manager", StandaloneSessionClusterEntrypoint.class);
        return status;
    }

    /** Waits until all task managers have registered, and all their slots are free. */
    void awaitFreeSlots() {
        waitFor("free slots")
                .ignoreExceptionsInstanceOf(IOException.class) // the job manager may not listen yet
                .until(() -> get("/overview").path("slots-available").asInt() == 2 * taskManagers.size());
    }

    /**
     * Submits a program with the calls of {@code flink run --detached}.
     *
     * @param savepoint the savepoint or retained checkpoint to start from
     */
    JobID run(Path jar, int parallelism, Optional<String> savepoint, List<String> arguments) throws Exception {
        var job = new JobID();
        var configuration = Configuration.fromMap(settings)
                .set(DeploymentOptions.TARGET, "remote")
                .set(DeploymentOptions.ATTACHED, false)
                .set(CoreOptions.DEFAULT_PARALLELISM, parallelism)
                .set(PipelineOptionsInternal.PIPELINE_FIXED_JOB_ID, job.toHexString());
        savepoint.ifPresent(path -> configuration.set(StateRecoveryOptions.SAVEPOINT_PATH, path));
        try (var program = PackagedProgram.newBuilder()
                .setJarFile(jar.toFile())
                .setConfiguration(configuration)
                .setArguments(arguments.toArray(String[]::new))
                .build()) {
            ConfigUtils.encodeCollectionToConfig(
                    configuration, PipelineOptions.JARS, program.getJobJarAndDependencies(), Object::toString);
            ClientUtils.executeProgram(new DefaultExecutorServiceLoader(), configuration, program, false, true);
        }
        return job;
    }

    /** Waits until a condition holds and all tasks of a job are running. Fails at once if the job ends. */
    void awaitRunning(JobID job, Callable<Boolean> condition) {
        waitFor("job " + job).until(() -> {
            if (client.getJobStatus(job).get().isGloballyTerminalState()) {
                awaitEnd(job);
                throw new IllegalStateException("job " + job + " has ended too early");
            }
            if (!condition.call()) {
                return false;
            }
            var vertices = get("/jobs/" + job).required("vertices");
            return !vertices.isEmpty() && vertices.valueStream().allMatch(FlinkProcesses::isRunning);
        });
    }

    private static boolean isRunning(JsonNode vertex) {
        return vertex.requiredAt("/tasks/RUNNING").asInt()
                == vertex.required("parallelism").asInt();
    }

    /** Takes a checkpoint, and returns the bytes that it has written. */
    long checkpoint(JobID job) throws Exception {
        long id = client.triggerCheckpoint(job, CheckpointType.CONFIGURED).get(patience.toSeconds(), TimeUnit.SECONDS);
        var details = waitFor("the statistics of checkpoint " + id)
                .ignoreExceptionsInstanceOf(IOException.class) // they are cached, and may not have the checkpoint yet
                .until(
                        () -> get("/jobs/" + job + "/checkpoints/details/" + id),
                        answer -> answer.path("status").asText().equals("COMPLETED"));
        return details.required("checkpointed_size").asLong();
    }

    /** Returns the URI of the last checkpoint that a job has retained. */
    String retainedCheckpoint(JobID job) throws IOException {
        try (var files = Files.list(checkpoints().resolve(job.toHexString()))) {
            return files.filter(file -> Files.exists(file.resolve("_metadata")))
                    .max(Comparator.comparingLong(
                            file -> Long.parseLong(file.getFileName().toString().substring("chk-".length()))))
                    .orElseThrow()
                    .toUri()
                    .toString();
        }
    }

    /** Stops a job like {@code flink stop --type native}, and returns the URI of its savepoint. */
    String stop(JobID job) throws Exception {
        var savepoints = folder.resolve("savepoints").toUri().toString();
        return client.stopWithSavepoint(job, false, savepoints, SavepointFormatType.NATIVE)
                .get(patience.toSeconds(), TimeUnit.SECONDS);
    }

    /** Waits until a job has ended, and throws its failure if it has one. */
    void awaitEnd(JobID job) throws Exception {
        waitFor("the end of job " + job)
                .until(() -> client.getJobStatus(job).get().isGloballyTerminalState());
        client.requestJobResult(job).get().toJobExecutionResult(getClass().getClassLoader());
    }

    /** Returns how often a job has restarted after a failure. */
    int failures(JobID job) throws IOException, InterruptedException {
        return get("/jobs/" + job + "/exceptions")
                .required("exceptionHistory")
                .required("entries")
                .size();
    }

    /** Returns a wait that fails at once if a process ends by itself. */
    private ConditionFactory waitFor(String subject) {
        return await(subject + ", with logs in " + folder).atMost(patience).failFast(() -> {
            jobManager.requireAlive();
            taskManagers.forEach(Jvm::requireAlive);
            return false;
        });
    }

    private JsonNode get(String path) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://" + LOOPBACK + ":" + restPort + path))
                .timeout(patience)
                .build();
        var response = http.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException(path + " has the status " + response.statusCode() + ": " + response.body());
        }
        return JSON.readTree(response.body());
    }

    @Override
    public void close() {
        taskManagers.forEach(Jvm::close);
        jobManager.close();
        client.close();
        http.close();
    }
}
