package dev.gyre.flink;

import dev.gyre.stream.Job;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.Serial;
import java.io.Serializable;
import java.lang.ref.WeakReference;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.flink.util.InstantiationUtil;
import org.jspecify.annotations.Nullable;

/**
 * A job that travels as its {@linkplain JobDefinition definition}. It is built once in each process, and all parts that run there share it, as the workers of a {@link dev.gyre.stream.LocalJob} do: so a compiler has the
 * classes of each operator once.
 *
 * <p>For any thread.
 */
final class PerProcessJob implements Serializable {
    @Serial
    private static final long serialVersionUID = 1L;

    /** Jobs that were built in this process, as long as somebody uses them. */
    private static final TreeMap<String, WeakReference<Job>> BUILT = new TreeMap<>();

    /** Of one call of {@link FlinkJobs#add}: two jobs of one definition share nothing. */
    private final String id = UUID.randomUUID().toString();

    private final JobDefinition definition;
    /** The job as text, to notice a definition that builds another one elsewhere. */
    private final String plan;

    private transient volatile @Nullable Job job;

    private PerProcessJob(JobDefinition definition, Job job) {
        this.definition = definition;
        this.plan = job.describe();
        this.job = job;
        synchronized (BUILT) {
            BUILT.put(id, new WeakReference<>(job));
        }
    }

    /**
     * Builds a job for the first time.
     *
     * @throws IllegalArgumentException when its definition cannot travel: names the class that it has captured
     */
    static PerProcessJob of(JobDefinition definition) {
        try {
            InstantiationUtil.serializeObject(definition);
        } catch (NotSerializableException e) {
            throw new IllegalArgumentException(
                    "the definition of the job has captured a " + e.getMessage()
                            + ", which Java cannot serialize, and Flink builds the job anew on each of its machines: give what it needs as texts and numbers, and make the rest of them inside; or name a static method",
                    e);
        } catch (IOException e) {
            throw new IllegalArgumentException("the definition of the job cannot be serialized: " + e, e);
        }
        var job = definition.get();
        if (job.savepoint().isPresent()) {
            throw new IllegalArgumentException(
                    "job \"" + job.name()
                            + "\" starts from a savepoint of Gyre, which Flink cannot read: leave startingFrom out, and convert the savepoint with FlinkSavepoints.add");
        }
        return new PerProcessJob(definition, job);
    }

    /**
     * The job, built here if nobody has yet.
     *
     * @throws IllegalStateException when its definition builds another one here than where it was added
     */
    Job job() {
        var known = job;
        if (known == null) {
            known = find();
            job = known;
        }
        return known;
    }

    private Job find() {
        synchronized (BUILT) {
            BUILT.values().removeIf(built -> built.refersTo(null));
            var built = BUILT.get(id);
            var there = built == null ? null : built.get();
            return there == null ? build() : there;
        }
    }

    private Job build() {
        var built = definition.get();
        if (!built.describe().equals(plan)) {
            throw new IllegalStateException("the definition of job \"" + built.name()
                    + "\" builds another graph here than where it was added to Flink. It must build the same wherever it is called. Here:\n"
                    + built.describe() + "\nThere:\n" + plan);
        }
        BUILT.put(id, new WeakReference<>(built));
        return built;
    }
}
