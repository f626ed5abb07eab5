package dev.gyre.operator.story;

import static dev.gyre.operator.story.ControlPlane.NAMESPACE;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.operator.api.GyreJob;
import dev.gyre.operator.api.JobStatus;
import dev.gyre.operator.kube.Manifests;
import dev.gyre.operator.plan.Statuses;
import dev.gyre.operator.security.Tokens;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Takes a job under load through its life on Kubernetes, as a user would with {@code kubectl}, and checks that its
 * output is exact. The arguments are the folder of the chart and an empty folder for data and logs.
 */
public final class Story {
    private static final String JOB = "counts";

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration OUTAGE = Duration.ofSeconds(5);
    private static final Pattern NOT_IN_IMAGE =
            Pattern.compile("kubernetes-|operator-|bc|junit-|mockito-|byte-buddy|assertj-");
    private static final String ROW = "%-42s %8s %14s %16s %10s%n";

    private final Programs programs;
    private final Path folder;
    private final Path chart;
    private final Bucket bucket;
    private final ControlPlane cluster;
    private final KubernetesClient client;
    private final InstalledOperator operator;
    private final Image image;
    private final ContainerRuntime runtime;
    private final Kubelet kubelet;
    private final CommittedOutput output;
    private final long startMillis = System.currentTimeMillis();
    private final List<String> needlessRecoveries = new ArrayList<>();

    private Story(Programs programs, Path chart, Path folder) throws IOException {
        this.programs = programs;
        this.folder = folder;
        this.chart = chart;
        bucket = new Bucket(programs, folder.resolve("s3"));
        cluster = new ControlPlane(programs, folder.resolve("control-plane"));
        client = cluster.client();
        operator = new InstalledOperator(programs, cluster, client, chart, folder.resolve("operator-image"));
        image = new Image(programs, folder.resolve("job-image"), CountingJob.class, NOT_IN_IMAGE);
        runtime = new ContainerRuntime(programs, client, image, folder.resolve("volumes"));
        kubelet = new Kubelet(client, runtime);
        output = new CommittedOutput(folder.resolve("out"));
    }

    public static void main(String[] arguments) throws IOException {
        var folder = Path.of(arguments[1]).toAbsolutePath();
        var programs = new Programs(folder);
        Runtime.getRuntime().addShutdownHook(new Thread(programs::close));
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            System.exit(1);
        });
        new Story(programs, Path.of(arguments[0]).toAbsolutePath(), folder).run();
        System.exit(0);
    }

    private void run() throws IOException {
        refuseInvalidJobs();
        checkRights();

        create();
        checkCredentials();
        refuseForeignObject();
        image.archiveClasses();
        awaitReady(3);
        System.out.printf(ROW, "step", "took", "longest pause", "between commits", "recoveries");
        smoothly("scale from 3 to 6", 0, () -> scale(6));
        smoothly("scale from 6 to 2", 0, () -> scale(2));
        smoothly("autoscale from 2 to 3 under overload", 0, this::autoscale);
        smoothly("savepoint", 0, this::savepoint);
        rollBackDuringPeriodicSavepoints();
        smoothly("rolling upgrade", 1, this::upgrade);
        step("killed pod", 0, this::killPod);
        step("deleted StatefulSet, orphaned objects", 0, this::deleteObjects);
        smoothly("operator killed while scaling from 3 to 4", 0, this::restartOperator);
        step("S3 down for " + OUTAGE.toSeconds() + " s", 0, this::outage);
        smoothly("suspend and resume", 1, this::suspendAndResume);
        var savepoint =
                requireNonNull(requireNonNull(job().getStatus().savepoint()).location());
        long numbers = finish();
        startFrom(savepoint, numbers);
        assertThat(needlessRecoveries).as("planned steps that cost a recovery").isEmpty();
    }

    private void refuseInvalidJobs() throws IOException {
        assertThat(refusal("a", "{image: x, replicas: 0}")).contains("spec.replicas");
        assertThat(refusal("a", "{image: x, autoscaler: {maxReplicas: 2}}")).contains("must not exceed maxReplicas");
        assertThat(refusal("a", "{image: x, savepoint: {name: a, location: 's3://b'}}"))
                .contains("requires spec.snapshots");
        assertThat(refusal("a.b", "{image: x}")).contains("the name must begin with a letter");
    }

    private String refusal(String name, String spec) throws IOException {
        var result = cluster.tryKubectl("create", "-f", manifest(name, spec));
        assertThat(result.code()).as(result.output()).isNotZero();
        return result.output();
    }

    private String manifest(String name, String spec) throws IOException {
        var text = "{apiVersion: gyre.dev/v1alpha1, kind: GyreJob, metadata: {name: " + name + "}, spec: " + spec + "}";
        return Files.writeString(folder.resolve("job.yaml"), "---\n" + text).toString();
    }

    private void checkRights() {
        var account = "--as=system:serviceaccount:" + InstalledOperator.OWN_NAMESPACE + ":" + InstalledOperator.RELEASE;
        for (var right : List.of("list secrets", "patch gyrejobs", "create pods", "get secrets --namespace=default")) {
            var answer = cluster.tryKubectl(("auth can-i " + right + " " + account).split(" ", -1));
            assertThat(answer.output()).as("may the operator " + right).isEqualTo("no");
        }
    }

    private void create() throws IOException {
        cluster.kubectl(
                "create",
                "secret",
                "generic",
                "s3",
                "--from-literal=AWS_ACCESS_KEY_ID=" + Bucket.ACCESS_KEY,
                "--from-literal=AWS_SECRET_ACCESS_KEY=" + bucket.secretKey());
        var spec = "{image: 'counts:v1', args: ['%s', '%d'], snapshots: {location: '%s', credentialsSecret: s3}}"
                .formatted(folder, startMillis, bucket.location("snapshots"));
        cluster.kubectl("apply", "-f", manifest(JOB, spec));
        awaitReady(3);
        awaitOutput();
        assertThat(bucket.objects(Bucket.URL + "/snapshots")).isNotEmptyDirectory();
        assertThat(operator.probe()).isEqualTo(200);
        System.out.println(cluster.kubectl("get", "gyrejobs", "-o=wide") + "\n");
    }

    private void checkCredentials() throws IOException {
        var reader = runtime.secret(JOB + "-reader");
        var token = requireNonNull(reader.get("token"));
        var authority = Files.writeString(folder.resolve("ca.crt"), requireNonNull(reader.get("ca.crt")));
        assertThat(https(authority, token, "job_status")).isEqualTo("200");
        assertThat(https(authority, token, "resume_job")).isEqualTo("403");
        assertThat(https(authority, Tokens.generate(), "job_status")).isEqualTo("401");

        cluster.kubectl("delete", "secret", JOB + "-reader", "--wait=false");
        await(
                "the revocation of the token",
                () -> !requireNonNull(runtime.secret(JOB + "-node").get("tokens"))
                        .contains(Tokens.sha256(token)));
    }

    /** Sends a request to the first pod as through a port forwarding, and returns the HTTP status. */
    private String https(Path authority, String token, String type) {
        return programs.check(
                Map.of(),
                List.of(
                        "curl",
                        "-4sS",
                        "-o/dev/null",
                        "-w%{http_code}",
                        "--cacert",
                        authority.toString(),
                        "-HAuthorization: Bearer " + token,
                        "-d{\"type\":\"" + type + "\"}",
                        "https://localhost:" + runtime.port(JOB + "-0", 8443)));
    }

    private void refuseForeignObject() throws IOException {
        cluster.kubectl("create", "secret", "generic", "other-ca");
        cluster.kubectl("create", "-f", manifest("other", "{image: x}"));
        await(
                "the refusal",
                () -> job("other")
                        .getStatus()
                        .condition(Statuses.DEGRADED)
                        .filter(condition -> condition.getMessage().contains("other-ca"))
                        .isPresent());
        cluster.kubectl("delete", "--wait=false", "gyrejob/other", "secret/other-ca");
    }

    private void scale(int replicas) {
        cluster.kubectl("scale", "gyrejob", JOB, "--replicas=" + replicas);
        awaitReady(replicas);
        await("one pod and one volume for each replica", () -> pods().size() == replicas && claims() == replicas);
    }

    private void autoscale() throws IOException {
        patch("{autoscaler: {minReplicas: 2, maxReplicas: 3, windowSeconds: 4, stabilizationSeconds: 0}}");
        var slow = Files.createFile(folder.resolve(CountingJob.SLOW_FILE));
        await("the autoscaler", () -> job().getSpec().replicas() == 3);
        Files.delete(slow);
        awaitReady(3);
        patch("{autoscaler: null}");
    }

    private void savepoint() {
        patch("{savepoint: {name: first, location: '" + Bucket.URL + "/savepoints'}}");
        var savepoint = requireNonNull(awaitStatus("the savepoint", status -> status.savepoint() != null)
                .savepoint());
        assertThat(savepoint.state()).as(savepoint.toString()).isEqualTo("Completed");
        assertThat(bucket.objects(requireNonNull(savepoint.location()))).isNotEmptyDirectory();
    }

    private void rollBackDuringPeriodicSavepoints() throws IOException {
        patch("{periodicSavepoints: {location: '" + Bucket.URL + "/periodic', intervalSeconds: 5, keep: 2}}");
        smoothly("refused upgrade, rolled back", 0, this::refusedUpgrade);
        step("failing upgrade, rolled back", 2, this::failingUpgrade);
        checkPeriodicSavepoints();
        checkMonitoring();
        checkEvents("RolledBack");
    }

    private void checkEvents(String... reasons) {
        assertThat(client.v1().events().inNamespace(NAMESPACE).list().getItems())
                .extracting(Event::getReason)
                .contains(reasons);
    }

    /** Waits until a savepoint has been displaced by later ones, and ends the schedule. */
    private void checkPeriodicSavepoints() throws IOException {
        await(
                "three periodic savepoints",
                () -> client.v1().events().inNamespace(NAMESPACE).list().getItems().stream()
                                .filter(event -> event.getMessage().contains("/periodic/" + JOB + "-"))
                                .count()
                        >= 3);
        patch("{periodicSavepoints: null}");
        awaitReady(3);

        var history = job().getStatus().savepointHistory();
        assertThat(history.failure()).isNull();
        assertThat(history.kept()).hasSize(2);
        try (var stored = Files.list(bucket.objects(Bucket.URL + "/periodic"))) {
            assertThat(stored)
                    .containsExactlyInAnyOrderElementsOf(history.kept().stream()
                            .map(kept -> bucket.objects(kept.location()))
                            .toList());
        }
    }

    /** Checks that the chart's objects for Prometheus can be rendered, and that the operator has the meters of their alerts. */
    private void checkMonitoring() throws IOException {
        var objects = cluster.helm(
                "template", chart.toString(), "--set=monitoring.enabled=true", "--show-only=templates/monitoring.yaml");
        assertThat(objects).contains("kind: PodMonitor", "alert: GyreJobUnavailable", "alert: GyreSnapshotOverdue");

        var metrics = operator.metrics();
        Pattern.compile("gyre_kube_\\w+")
                .matcher(objects)
                .results()
                .forEach(meter -> assertThat(metrics).contains(meter.group() + "{"));
        assertThat(metrics)
                .contains(
                        "gyre_kube_job_workers{job_namespace=\"" + NAMESPACE + "\",of=\"" + JOB + "\"} 3.0",
                        "of=\"RollBack\"} 2");
    }

    private void refusedUpgrade() {
        var before = uids();
        patch("{image: 'counts:" + CountingJob.INCOMPATIBLE + "'}");
        var refused = awaitStatus("the refusal", status -> holds(status, Statuses.DEGRADED, "RolledBack"));
        assertThat(refused.condition(Statuses.DEGRADED).orElseThrow().getMessage())
                .contains("key groups");
        awaitOldImage();
        assertThat(uids()).as("only the last pod is replaced").startsWith(before.get(0), before.get(1));
    }

    private void failingUpgrade() {
        var first = uids().getFirst();
        patch("{image: 'counts:" + CountingJob.THROWING + "'}");
        var failed = awaitStatus("the rollback", status -> holds(status, Statuses.DEGRADED, "RolledBack"));
        assertThat(failed.condition(Statuses.DEGRADED).orElseThrow().getMessage())
                .contains(CountingJob.MISTAKE);
        awaitOldImage();
        assertThat(uids()).as("one old pod is kept").startsWith(first);
    }

    /** Waits until the operator has restored all pods by itself, and only then corrects the spec. */
    private void awaitOldImage() {
        awaitStatus(
                "the old image",
                status -> status.condition(Statuses.READY)
                        .filter(ready -> ready.getReason().equals("RolledBack"))
                        .isPresent());
        assertThat(pods())
                .extracting(pod -> pod.getSpec().getContainers().getFirst().getImage())
                .containsOnly("counts:v1");
        patch("{image: 'counts:v1'}");
        awaitReady(3);
    }

    private void deleteObjects() {
        long before = attempt();
        var volumes = cluster.kubectl("get", "pvc", "-o=jsonpath={..metadata.uid}");
        cluster.kubectl("patch", "secret", JOB + "-ca", "--type=merge", "--patch=metadata: {ownerReferences: null}");
        cluster.kubectl("delete", "statefulset/" + JOB, "configmap/" + JOB + "-cluster", "--wait=false");
        await("the recovery", () -> attempt() > before);
        awaitReady(3);
        assertThat(cluster.kubectl("get", "pvc", "-o=jsonpath={..metadata.uid}"))
                .isEqualTo(volumes);
    }

    private void upgrade() {
        patch("{image: 'counts:v2'}");
        await("the upgrade", () -> {
            assertThat(pods().stream().filter(pod -> !pod.isMarkedForDeletion()))
                    .hasSizeGreaterThanOrEqualTo(2);
            return isReady(job(), 3);
        });
        assertThat(pods())
                .allMatch(pod ->
                        pod.getSpec().getContainers().getFirst().getImage().equals("counts:v2"));
    }

    private void killPod() {
        long before = attempt();
        kubelet.kill(pods().getFirst());
        cluster.kubectl("delete", "pod", JOB + "-0", "--wait=false");
        await("the recovery", () -> attempt() > before);
        awaitReady(3);
    }

    private void restartOperator() throws IOException {
        cluster.kubectl("scale", "gyrejob", JOB, "--replicas=4");
        await("the new pod", () -> pods().size() == 4);
        operator.killAndRestart();
        awaitReady(4);
    }

    private void outage() throws IOException {
        bucket.kill();
        Awaitility.await().pollDelay(OUTAGE).atMost(PATIENCE).until(() -> true);
        bucket.restart();
        awaitOutput();
    }

    private void suspendAndResume() {
        patch("{suspend: true}");
        awaitStatus("the suspension", status -> holds(status, Statuses.READY, "Suspended"));
        patch("{suspend: false}");
        awaitReady(job().getSpec().replicas());
    }

    /** Ends the input, checks the output, deletes the job, and returns the number of records. */
    private long finish() throws IOException {
        long numbers = CountingJob.available(startMillis) + CountingJob.NUMBERS_PER_SECOND;
        var end = Files.writeString(folder.resolve("end.new"), String.valueOf(numbers));
        Files.move(end, folder.resolve(CountingJob.END_FILE), StandardCopyOption.ATOMIC_MOVE);
        awaitStatus("the end of the job", status -> holds(status, Statuses.READY, "Complete"));
        await("all output", () -> output.size() >= numbers);
        output.checkExact(numbers, List.of("v1", "v2"));
        System.out.printf("%nThe output is exact: %,d records, each once and with the right count.%n", numbers);

        checkEvents("ScalingUp", "ScalingDown", "Autoscaling", "SavepointCompleted", "Upgrading");
        int volumes = claims();
        cluster.kubectl("delete", "gyrejob", JOB, "--wait=false");
        var kinds = "statefulsets,pods,secrets,configmaps,services,networkpolicies,pdb";
        await(
                "the deletion of the job's objects",
                () -> cluster.kubectl("get", kinds, "-o=name").equals("secret/s3"));
        assertThat(claims()).isEqualTo(volumes);
        return numbers;
    }

    /**
     * Creates the job anew, suspended, with another prefix and another output folder, and lets it repeat the rest of
     * the input.
     */
    private void startFrom(String savepoint, long numbers) throws IOException {
        var second = Files.createDirectory(folder.resolve("second"));
        Files.writeString(second.resolve(CountingJob.END_FILE), String.valueOf(numbers));
        var spec =
                "{image: 'counts:v2', replicas: 1, suspend: true, startFrom: '%s', snapshotIntervalSeconds: 2, args: ['%s', '%d'],"
                                .formatted(savepoint, second, startMillis)
                        + " snapshots: {location: '%s', credentialsSecret: s3}}".formatted(bucket.location("second"));
        cluster.kubectl("apply", "-f", manifest(JOB, spec));
        await(
                "the refusal of the savepoint",
                () -> cluster.kubectl("get", "gyrejob", JOB, "-o=yaml").contains("spec.startFrom"));
        cluster.kubectl("delete", "pvc", "-l", Manifests.JOB_LABEL + "=" + JOB);
        awaitStatus("the suspended job", status -> holds(status, Statuses.READY, "Suspended"));
        assertThat(pods()).isEmpty();
        patch("{suspend: false}");
        awaitStatus("the end of the job", status -> holds(status, Statuses.READY, "Complete"));
        try (var rest = new CommittedOutput(second.resolve("out"))) {
            rest.checkContinuation(numbers);
            System.out.printf("A new job has continued from the savepoint, with the last %,d records.%n", rest.size());
        }
        patch("{deleteVolumesWithJob: true}");
        await(
                "the owner of the volume",
                () -> cluster.kubectl("get", "pvc", "-o=jsonpath={..ownerReferences[*].kind}")
                        .equals("GyreJob"));
        cluster.kubectl("delete", "gyrejob", JOB, "--wait=false");
        await("the deletion of the volume", () -> claims() == 0);
    }

    private interface Action {
        void run() throws IOException;
    }

    private void smoothly(String name, int plannedAttempts, Action action) throws IOException {
        if (step(name, plannedAttempts, action) != 0) {
            needlessRecoveries.add(name);
        }
    }

    /**
     * Runs and reports a step. Returns its recoveries: the attempts beyond those that an upgrade or a resumption
     * starts.
     */
    private long step(String name, int plannedAttempts, Action action) throws IOException {
        long before = attempt();
        long from = System.currentTimeMillis();
        action.run();
        long done = System.currentTimeMillis();
        awaitOutput();
        long to = System.currentTimeMillis();
        long recoveries = attempt() - before - plannedAttempts;
        System.out.printf(
                ROW,
                name,
                seconds(done - from),
                seconds(output.longestPauseMillis(from, to)),
                seconds(output.longestCommitGapMillis(from, to)),
                recoveries);
        return recoveries;
    }

    private static String seconds(long millis) {
        return "%.2f s".formatted(millis / 1000.0);
    }

    private void patch(String spec) {
        cluster.kubectl("patch", "gyrejob", JOB, "--type=merge", "--patch=spec: " + spec);
    }

    private GyreJob job() {
        return job(JOB);
    }

    private GyreJob job(String name) {
        return client.resources(GyreJob.class)
                .inNamespace(NAMESPACE)
                .withName(name)
                .require();
    }

    private long attempt() {
        return requireNonNull(job().getStatus().attempt());
    }

    private List<Pod> pods() {
        return client.pods().inNamespace(NAMESPACE).list().getItems();
    }

    private List<String> uids() {
        return pods().stream().map(pod -> pod.getMetadata().getUid()).toList();
    }

    private int claims() {
        return client.persistentVolumeClaims()
                .inNamespace(NAMESPACE)
                .list()
                .getItems()
                .size();
    }

    private static boolean holds(JobStatus status, String type, String reason) {
        return status.condition(type)
                .filter(condition -> condition.getStatus().equals("True")
                        && condition.getReason().equals(reason))
                .isPresent();
    }

    private static boolean isReady(GyreJob job, int workers) {
        var status = job.getStatus();
        return status.observedGeneration() == job.getMetadata().getGeneration()
                && holds(status, Statuses.READY, "UpToDate")
                && status.workers() == workers;
    }

    private void awaitReady(int workers) {
        await("the job on " + workers + " workers", () -> isReady(job(), workers));
    }

    private JobStatus awaitStatus(String what, Predicate<JobStatus> test) {
        await(what, () -> test.test(job().getStatus()));
        return job().getStatus();
    }

    private void awaitOutput() {
        long now = System.currentTimeMillis();
        await("new output for every key", () -> output.hasPassed(now));
    }

    private void await(String what, Callable<Boolean> condition) {
        try {
            Awaitility.await(what)
                    .atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(200))
                    .until(() -> {
                        kubelet.check();
                        operator.check();
                        return condition.call();
                    });
        } catch (ConditionTimeoutException e) {
            throw new AssertionError("gave up waiting for " + what + "\n" + cluster.kubectl("describe", "gyrejobs"), e);
        }
    }
}
