package dev.gyre.operator;

import dev.gyre.operator.api.GyreJob;
import dev.gyre.operator.api.JobSpec;
import dev.gyre.operator.api.JobStatus;
import dev.gyre.operator.job.JobClient;
import dev.gyre.operator.kube.JobResource;
import dev.gyre.operator.kube.Manifests;
import dev.gyre.operator.kube.Workload;
import dev.gyre.operator.plan.JobState;
import dev.gyre.operator.plan.Observation;
import dev.gyre.operator.plan.PeriodicSavepoints;
import dev.gyre.operator.plan.Planner;
import dev.gyre.operator.plan.PodState;
import dev.gyre.operator.plan.Statuses;
import dev.gyre.operator.plan.Step;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.api.config.informer.InformerEventSourceConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import io.javaoperatorsdk.operator.processing.event.source.informer.InformerEventSource;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/** Observes a job, publishes its status, and carries out the one step that the {@link Planner} chooses. */
@ControllerConfiguration
final class JobReconciler implements Reconciler<GyreJob> {
    /** Nodes do not notify the operator, so it polls them: often while it waits, and rarely once a job has settled. */
    private static final Duration AFTER_ACTION = Duration.ofMillis(100);

    private static final Duration WHILE_WAITING = Duration.ofSeconds(1);
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(2);
    private static final Duration WHILE_IDLE = Duration.ofSeconds(5);

    /** The fewest measurements with which the autoscaler can fill its window. */
    private static final int SAMPLES_PER_WINDOW = 4;

    private static final int UID_CHARS = 8;

    private static final DateTimeFormatter SAVEPOINT_TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

    private final KubernetesClient client;
    private final String operatorNamespace;
    private final Function<Pod, InetSocketAddress> addressOf;
    private final Autoscalers autoscalers = new Autoscalers();
    private final OperatorMetrics metrics = new OperatorMetrics();
    private volatile Supplier<List<GyreJob>> jobs = List::of;

    JobReconciler(KubernetesClient client, String operatorNamespace, Function<Pod, InetSocketAddress> addressOf) {
        this.client = client;
        this.operatorNamespace = operatorNamespace;
        this.addressOf = addressOf;
    }

    @Override
    public List<EventSource<?, GyreJob>> prepareEventSources(EventSourceContext<GyreJob> context) {
        jobs = () -> context.getPrimaryCache().list().toList();
        var pods = InformerEventSourceConfiguration.from(Pod.class, GyreJob.class)
                .withLabelSelector(Manifests.JOB_LABEL)
                .withNamespacesInheritedFromController()
                .withSecondaryToPrimaryMapper(pod -> Set.of(new ResourceID(
                        pod.getMetadata().getLabels().get(Manifests.JOB_LABEL),
                        pod.getMetadata().getNamespace())))
                .build();
        return List.of(new InformerEventSource<>(pods, context));
    }

    @Override
    public UpdateControl<GyreJob> reconcile(GyreJob cached, Context<GyreJob> context) {
        // The cache may lack the status that the previous step has written, such as the outcome of a savepoint.
        var job = client.resource(cached).get();
        if (job == null || job.isMarkedForDeletion()) {
            return UpdateControl.noUpdate();
        }
        return UpdateControl.<GyreJob>noUpdate().rescheduleAfter(tryStep(job));
    }

    /** Returns the meters of the operator and of its jobs, in the text format of Prometheus. */
    String scrape() {
        return metrics.scrape(jobs.get());
    }

    /** Returns the pause before the next step. */
    private Duration tryStep(GyreJob job) {
        var resource = new JobResource(client, job);
        var statuses = new Statuses(job.getMetadata().getGeneration(), Instant.now());
        Workload workload = null;
        try {
            job.getSpec().rolloutPolicy(); // refuses an outdated definition before anything is changed
            workload = new Workload(client, job, new Manifests(job, operatorNamespace), Instant.now());
            return pauseAfter(step(job, resource, workload, statuses), job.getSpec());
        } catch (IOException | GeneralSecurityException | KubernetesClientException | IllegalArgumentException e) {
            if (e instanceof KubernetesClientException api && api.getCode() == HttpURLConnection.HTTP_CONFLICT) {
                return AFTER_ACTION; // the observation was outdated
            }
            var message = e instanceof KubernetesClientException api && api.getStatus() != null
                    ? api.getStatus().getMessage()
                    : e.getMessage();
            var reason = message == null ? e.toString() : message;
            metrics.failed();
            resource.publish(
                    workload == null
                            ? statuses.unobserved(resource.status(), reason)
                            : statuses.failed(resource.status(), reason));
            return AFTER_FAILURE;
        }
    }

    private Step step(GyreJob job, JobResource resource, Workload workload, Statuses statuses)
            throws IOException, GeneralSecurityException {
        var pods = workload.observe(Instant.now());
        Optional<JobClient> nodes = Optional.empty();
        var silence = "";
        try {
            nodes = Optional.of(JobClient.connect(workload.access(), addresses(workload, pods)));
        } catch (IOException e) {
            silence = String.valueOf(e.getMessage());
        }
        var state = nodes.map(JobClient::state);
        if (state.filter(known -> known.phase() != JobState.Phase.STARTING).isPresent()) {
            workload.markFounded();
        }
        var advice = nodes.isPresent() ? advise(job, pods, nodes.get()) : Optional.<Observation.Advice>empty();
        var seen = new Observation(
                job.getMetadata().getGeneration(),
                job.getSpec(),
                resource.status(),
                pods,
                state,
                silence,
                advice,
                Instant.now());

        var step = Planner.next(seen);
        resource.publish(statuses.during(seen, step, workload.selector()));
        if (step instanceof Step.Action action) {
            perform(action, resource, workload, nodes);
            metrics.performed(action);
            resource.publish(statuses.succeeded(resource.status()));
        } else {
            var contact = nodes;
            PeriodicSavepoints.due(seen).ifPresent(schedule -> {
                // Jobs of the same name, in other namespaces or at other times, may share the location.
                var name = job.getMetadata().getName() + "-"
                        + job.getMetadata().getUid().substring(0, UID_CHARS);
                PeriodicSavepoints.take(
                        seen, newLocation(schedule.location(), name), contact.orElseThrow(), resource::publish);
            });
        }
        return step;
    }

    private SequencedMap<String, InetSocketAddress> addresses(Workload workload, Observation.Pods pods) {
        var addresses = new LinkedHashMap<String, InetSocketAddress>();
        pods.all().stream()
                .filter(PodState::started)
                .sorted(Comparator.comparing(pod -> !pod.ready()))
                .forEach(pod -> addresses.put(pod.node(), addressOf.apply(workload.pod(pod.name()))));
        return addresses;
    }

    private Optional<Observation.Advice> advise(GyreJob job, Observation.Pods pods, JobClient nodes)
            throws IOException {
        var settings = job.getSpec().autoscaler();
        if (settings == null || !pods.outdated().isEmpty()) {
            autoscalers.reset(job);
            return Optional.empty();
        }
        return autoscalers.observe(job, settings, nodes.metrics(), System.nanoTime());
    }

    /** The planner chooses a step for the job's nodes only if {@code nodes} is present. */
    private static void perform(Step.Action action, JobResource resource, Workload workload, Optional<JobClient> nodes)
            throws IOException {
        switch (action) {
            case Step.ScalePods scale -> workload.scale(scale.to());
            case Step.ReplacePod(var pod) -> workload.delete(pod);
            case Step.DeleteVolume(int ordinal) -> workload.deleteVolume(ordinal);
            case Step.RollBack(var reason) -> resource.publish(resource.status().rolledBack(reason));
            case Step.TakeSnapshot() -> nodes.orElseThrow().snapshot();
            case Step.Autoscale(var advice) -> resource.scale(advice.replicas());
            case Step.AddNode(int ordinal) -> nodes.orElseThrow().addNode(PodState.node(ordinal));
            case Step.RemoveNode(var node) -> nodes.orElseThrow().removeNode(node);
            case Step.Rescale(int workers) -> nodes.orElseThrow().rescale(workers);
            case Step.RescaleOnto(var staying) -> nodes.orElseThrow().rescaleOnto(staying);
            case Step.Suspend() -> nodes.orElseThrow().suspend();
            case Step.Resume() -> {
                nodes.orElseThrow().resume();
                resource.publish(resource.status().resumed());
            }
            case Step.TakeSavepoint(var request) ->
                resource.publish(resource.status().withSavepoint(savepoint(request, nodes.orElseThrow())));
        }
    }

    /** Returns a location for one attempt, because an interrupted one may have left objects behind. */
    private static String newLocation(String parent, String name) {
        return parent.replaceFirst("/*$", "/") + name + "-" + SAVEPOINT_TIME.format(Instant.now());
    }

    private static JobStatus.Savepoint savepoint(JobSpec.Savepoint request, JobClient nodes) throws IOException {
        var location = newLocation(request.location(), request.name());
        return nodes.savepoint(location)
                .map(reason -> JobStatus.Savepoint.failed(request.name(), reason))
                .orElse(JobStatus.Savepoint.completed(request.name(), location));
    }

    private static Duration pauseAfter(Step step, JobSpec spec) {
        if (step instanceof Step.Action) {
            return AFTER_ACTION;
        }
        var pause = step instanceof Step.Wait ? WHILE_WAITING : WHILE_IDLE;
        var autoscaler = spec.autoscaler();
        return autoscaler == null
                ? pause
                : Collections.min(List.of(
                        pause, Duration.ofSeconds(autoscaler.windowSeconds()).dividedBy(SAMPLES_PER_WINDOW)));
    }
}
