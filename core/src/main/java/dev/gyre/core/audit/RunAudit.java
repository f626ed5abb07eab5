package dev.gyre.core.audit;

import dev.gyre.core.Problem;
import dev.gyre.core.ServiceProblem;
import dev.gyre.core.SimulationProblem;
import dev.gyre.core.inspection.ServiceInspection;
import dev.gyre.core.types.ClassModel;
import dev.gyre.core.types.Immutability;
import dev.gyre.core.types.Origin;
import java.lang.reflect.Field;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Watches one run. The nodes report what they do, and the faults when they are active, so that the audit can tell what a
 * fault explains and which faults had something to act on. It draws no random number and schedules nothing, and so does
 * not change the run. Not thread-safe.
 */
@SuppressWarnings("EnumOrdinal") // every message and write is counted, so the counters are an array
public final class RunAudit {
    /** The time in which a new cluster may not serve yet, for example because it has no leader. */
    private static final long START_NANOS = 2_000_000_000L;

    /** The time for which a fault explains what follows it. This is the default time to settle. */
    private static final long RECOVERY_NANOS = 10_000_000_000L;

    /** The time that a node gets to answer a request before the next fault. */
    private static final long ANSWER_NANOS = 3_000_000_000L;

    /** The static fields are compared after so many uses of a resource. A prime keeps that out of step with a periodic load. */
    private static final int USES_PER_COMPARISON = 61;

    private final LongSupplier clock;
    private final Observations observations = new Observations();
    private final RequestAudit requests = new RequestAudit();
    private final StaticFields statics = new StaticFields();
    private final Set<Class<?>> inspected = new LinkedHashSet<>();
    private final IdentityHashMap<Object, String> nodesByService = new IdentityHashMap<>();
    private final long[] uses = new long[Resource.values().length];
    private final Map<String, ActiveFault> active = new LinkedHashMap<>();

    /** The end of each period with active faults, by its start. */
    private final NavigableMap<Long, Long> disturbances = new TreeMap<>();

    private FindingRules rules = FindingRules.DEFAULT;
    private boolean hasRoles;
    private boolean hasUpgrade;
    private boolean isFinished;

    private record ActiveFault(Resource resource, long usesAtStart) {}

    /** Creates the audit of a run whose time in nanoseconds {@code clock} returns. */
    public RunAudit(LongSupplier clock) {
        this.clock = clock;
    }

    /** Sets the rules of the test. */
    public void follow(FindingRules newRules) {
        rules = newRules;
    }

    /** Returns what has been observed so far. */
    public Observations observations() {
        return observations;
    }

    /** Returns the audit of the requests and their replies. */
    public RequestAudit requests() {
        return requests;
    }

    /**
     * Records a finding.
     *
     * @param subject see {@link Observations#add}
     * @param isUnexplained whether no correct service could have caused it under the faults so far
     * @return the failure of the run, if the rules make it one
     */
    public Optional<UnexplainedFinding> report(
            Problem problem, String subject, boolean isUnexplained, @Nullable Throwable cause) {
        if (rules.fails(problem.code(), isUnexplained)) {
            var text = isUnexplained ? Observations.withRemedy(problem) : problem.toString();
            return Optional.of(new UnexplainedFinding(problem.code(), text, cause));
        }
        observations.add(problem, subject);
        return Optional.empty();
    }

    /** Reports the problems in a class of the application, and watches the static fields that it reads. */
    public void inspect(Class<?> code) {
        if (inspected.add(code) && Origin.of(code) == Origin.USER) {
            var inspection = ServiceInspection.of(code);
            for (var problem : inspection.problems()) {
                boolean escapesControl = problem.is(ServiceProblem.REAL_CLOCK) || problem.is(ServiceProblem.OWN_THREAD);
                // The inspection of a lambda also covers its neighbors, which this run may never call.
                observations.add(problem, problem.text(), escapesControl && !code.isHidden());
            }
            inspection.staticFields().forEach(statics::watch);
        }
    }

    /** Reports a service with fields that its factory has also returned for another node, and inspects the lambdas in them. */
    public void started(String node, Object service) {
        var type = service.getClass();
        if (Origin.of(type) != Origin.USER || type.isHidden()) {
            return;
        }
        var fields = ClassModel.instanceFields(type).toList();
        var other = nodesByService.putIfAbsent(service, node);
        if (other != null && !other.equals(node) && !Immutability.byFields(type)) {
            observations.add(
                    SimulationProblem.STATIC_STATE_SHARED.problem(
                            "one " + type.getName() + " is the service of both " + other + " and " + node
                                    + ", whereas each process would have its own. Let the factory create a new one"),
                    type.getName(),
                    true);
        }
        for (var field : fields) {
            // The inspection of a lambda covers all others of its interface in the same class, so that must be the
            // application's.
            if (field.getType().isInterface()
                    && Origin.of(field.getType()) == Origin.USER
                    && field.trySetAccessible()) {
                inspectContent(field, service);
            }
        }
    }

    private void inspectContent(Field field, Object owner) {
        try {
            var content = field.get(owner);
            if (content != null) {
                inspect(content.getClass());
            }
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(field + " was accessible before", e);
        }
    }

    /** Takes note that the simulation has several roles. */
    public void withRoles() {
        hasRoles = true;
    }

    /** Returns whether the simulation has several roles. */
    public boolean hasRoles() {
        return hasRoles;
    }

    /** Counts one use of a resource. */
    public void used(Resource resource) {
        if (++uses[resource.ordinal()] % USES_PER_COMPARISON == 0) {
            statics.compare();
        }
    }

    /** Returns whether a resource has been used so far. */
    public boolean hasUsed(Resource resource) {
        return uses[resource.ordinal()] > 0;
    }

    /** Takes note that a fault has begun. This has no effect while one of the same name is active. */
    public void faultBegan(String fault, Resource resource) {
        if (active.isEmpty()) {
            disturbances.put(clock.getAsLong(), Long.MAX_VALUE);
        }
        active.putIfAbsent(fault, new ActiveFault(resource, uses[resource.ordinal()]));
    }

    /** Takes note that a fault has ended, if it was active. */
    public void faultEnded(String fault) {
        var ended = active.remove(fault);
        if (ended == null) {
            return;
        }
        if (ended.resource == Resource.NODES || uses[ended.resource.ordinal()] > ended.usesAtStart) {
            observations.tookEffect(fault);
        }
        if (active.isEmpty()) {
            disturbances.put(disturbances.lastKey(), clock.getAsLong());
        }
    }

    /** Takes note that nodes may run different versions from now on. */
    public void upgraded() {
        hasUpgrade = true;
    }

    /** Returns whether a node has been upgraded. */
    public boolean hasUpgrade() {
        return hasUpgrade;
    }

    private boolean wasCalmAt(long nanos) {
        var last = disturbances.floorEntry(nanos + ANSWER_NANOS);
        return nanos >= START_NANOS && (last == null || last.getValue() <= nanos - RECOVERY_NANOS);
    }

    /** Ends the audit, and returns all its observations. Later calls return the same. */
    public Observations finish(long seed) {
        if (!isFinished) {
            isFinished = true;
            faultBegan("the end", Resource.NODES); // leaves the last requests no time
            requests.sumUp(this::wasCalmAt, hasRoles, observations);
            statics.sumUp(observations);
            observations.attributeTo(seed);
        }
        return observations;
    }
}
