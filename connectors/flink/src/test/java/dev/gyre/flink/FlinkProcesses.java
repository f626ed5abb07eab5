package dev.gyre.flink;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import dev.gyre.testsupport.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.flink.api.common.JobID;
import org.apache.flink.client.program.rest.RestClusterClient;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.CoreOptions;
import org.apache.flink.configuration.HeartbeatManagerOptions;
import org.apache.flink.configuration.JobManagerOptions;
import org.apache.flink.configuration.MemorySize;
import org.apache.flink.configuration.RestOptions;
import org.apache.flink.configuration.TaskManagerOptions;
import org.apache.flink.configuration.WebOptions;
import org.apache.flink.core.plugin.PluginUtils;
import org.apache.flink.runtime.entrypoint.StandaloneSessionClusterEntrypoint;
import org.apache.flink.runtime.taskexecutor.TaskExecutorResourceUtils;
import org.apache.flink.runtime.taskexecutor.TaskManagerRunner;
import org.apache.flink.streaming.api.graph.StreamGraph;

/**
 * A Flink cluster on the loopback interface, whose job manager and task managers are JVMs with the test's class path. Each
 * task manager has one slot. It reads the percentages for its {@link Gate} from its standard input, and every process ends
 * when that is closed, so none outlives the test.
 */
final class FlinkProcesses implements AutoCloseable {
    /** The name of the gate that {@link #openGateTo} controls. */
    static final String GATE = "processes";

    static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final String LOOPBACK = "127.0.0.1";
    private static final String JOB_MANAGER = "job-manager";

    private final Path folder;
    private final int rpcPort;
    private final int restPort;
    private final RestClusterClient<String> client;
    private final Process jobManager;
    private final List<Process> taskManagers = new ArrayList<>();
    private int started;
    private int percent;

    /** Starts the job manager. Logs and temporary files go to {@code folder}. */
    FlinkProcesses(Path folder) throws Exception {
        this.folder = folder;
        rpcPort = FreePorts.next();
        restPort = FreePorts.next();
        client = new RestClusterClient<>(configuration(folder.toString(), rpcPort, restPort), "processes");
        jobManager = launch(JOB_MANAGER);
    }

    private static Configuration configuration(String folder, int rpcPort, int restPort) {
        var configuration = new Configuration();
        List.of(
                        RestOptions.ADDRESS,
                        RestOptions.BIND_ADDRESS,
                        JobManagerOptions.ADDRESS,
                        JobManagerOptions.BIND_HOST,
                        TaskManagerOptions.HOST,
                        TaskManagerOptions.BIND_HOST)
                .forEach(address -> configuration.set(address, LOOPBACK));
        configuration.set(JobManagerOptions.PORT, rpcPort);
        configuration.set(RestOptions.PORT, restPort);
        configuration.set(RestOptions.RETRY_DELAY, Duration.ofMillis(200));
        configuration.set(RestOptions.RETRY_MAX_ATTEMPTS, 300);
        configuration.set(CoreOptions.TMP_DIRS, folder);
        configuration.set(WebOptions.TMP_DIR, folder);
        configuration.set(HeartbeatManagerOptions.HEARTBEAT_INTERVAL, Duration.ofMillis(500));
        configuration.set(TaskManagerOptions.NUM_TASK_SLOTS, 1);
        configuration.set(TaskManagerOptions.MANAGED_MEMORY_SIZE, MemorySize.ofMebiBytes(8));
        return configuration;
    }

    private Process launch(String name) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx512m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "--add-opens=java.base/java.lang=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        FlinkProcesses.class.getName(),
                        name,
                        folder.toString(),
                        String.valueOf(rpcPort),
                        String.valueOf(restPort),
                        String.valueOf(percent))
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve(name + ".log").toFile())
                .start();
    }

    /** Runs one process, with the arguments that {@link #launch} passes. */
    public static void main(String[] args) throws Exception {
        try (var input = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
            var configuration = configuration(args[1], Integer.parseInt(args[2]), Integer.parseInt(args[3]));
            Gate.of(GATE).openTo(Integer.parseInt(args[4]));
            if (args[0].equals(JOB_MANAGER)) {
                new StandaloneSessionClusterEntrypoint(configuration).startCluster();
            } else {
                new TaskManagerRunner(
                                TaskExecutorResourceUtils.adjustForLocalExecution(configuration),
                                PluginUtils.createPluginManagerFromRootFolder(configuration),
                                TaskManagerRunner::createTaskExecutorService)
                        .start();
            }
            input.lines().forEach(line -> Gate.of(GATE).openTo(Integer.parseInt(line)));
        }
        Runtime.getRuntime().halt(0);
    }

    void startTaskManager() throws IOException {
        taskManagers.add(launch("task-manager-" + ++started));
    }

    /** Kills the oldest task manager with SIGKILL, and returns its exit status. */
    int killTaskManager() throws InterruptedException {
        return taskManagers.removeFirst().destroyForcibly().waitFor();
    }

    /** Opens the gate in all task managers, including those that start later. */
    void openGateTo(int percentOfRecords) throws IOException {
        percent = percentOfRecords;
        for (var process : taskManagers) {
            process.getOutputStream().write((percent + "\n").getBytes(UTF_8));
            process.getOutputStream().flush();
        }
    }

    JobID start(StreamGraph graph) throws Exception {
        return client.submitJob(graph.getJobGraph(getClass().getClassLoader()))
                .get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    void awaitEnd(JobID job) throws Exception {
        await().atMost(PATIENCE).until(() -> client.getJobStatus(job).get().isGloballyTerminalState());
        client.requestJobResult(job).get().toJobExecutionResult(getClass().getClassLoader());
    }

    @Override
    public void close() {
        taskManagers.forEach(process -> process.destroyForcibly().onExit().join());
        jobManager.destroyForcibly().onExit().join();
        client.close();
    }
}
