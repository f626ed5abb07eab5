package dev.gyre.stream.metrics;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.json.JsonRecords;
import dev.gyre.stream.control.JobPhase;
import dev.gyre.stream.control.SourceStatus;
import java.util.List;
import java.util.Optional;

/**
 * The measurements of a job over all its workers. Workers take them about once a second.
 *
 * <pre>{@code
 * JobMetrics metrics = running.metrics();
 * long late = metrics.operator("count").orElseThrow().lateRecords();
 * }</pre>
 *
 * @param job the name of the job
 * @param phase the phase of its life cycle
 * @param parallelism the number of workers that it runs on
 * @param keyGroups the number of its key groups, which is the most workers that it can use
 * @param version the version of the assignment of key groups, which rises with every recovery and rescale
 * @param recoveries the number of restarts after a failure that the reporting node has seen since it started
 * @param rescales the number of committed rescales that the reporting node has seen since it started
 * @param snapshots the snapshots that the reporting node has seen
 * @param sources the sources, in order of name
 * @param partitions the partitions that are being read, in order of source and name. Of more than
 *     {@value #MAX_PARTITIONS}, only those with the largest lag are listed
 * @param stages the stages, each after those that send to it
 * @param operators the sources, operators and sinks, each after its inputs
 * @param workers the workers that are running and have reported
 * @param recommendation the latest advice of the job's autoscaler, if it has one
 */
public record JobMetrics(
        String job,
        JobPhase phase,
        int parallelism,
        int keyGroups,
        long version,
        long recoveries,
        long rescales,
        SnapshotMetrics snapshots,
        List<SourceStatus> sources,
        List<PartitionMetrics> partitions,
        List<StageMetrics> stages,
        List<OperatorMetrics> operators,
        List<WorkerMetrics> workers,
        Optional<Recommendation> recommendation) {
    /** The most partitions that are listed. A source may read thousands of files, and each adds several time series. */
    public static final int MAX_PARTITIONS = 100;

    /** Creates metrics with unmodifiable copies of the lists. */
    public JobMetrics {
        sources = List.copyOf(sources);
        partitions = List.copyOf(partitions);
        stages = List.copyOf(stages);
        operators = List.copyOf(operators);
        workers = List.copyOf(workers);
    }

    /** The codec, which is created on first use. */
    private static final class Json {
        static final JsonRecords<JobMetrics> RECORDS = JsonRecords.of(JobMetrics.class);
        static final ObjectMapper TREES = new ObjectMapper();
    }

    /**
     * Reads the field {@code metrics} of a reply to {@code job_metrics}. Unknown fields are ignored.
     *
     * @throws IllegalArgumentException if {@code json} is not such an object
     */
    public static JobMetrics fromJson(String json) {
        try {
            if (Json.TREES.readTree(json) instanceof ObjectNode fields) {
                return Json.RECORDS.decode(Json.TREES.writeValueAsBytes(fields.put("type", "job_metrics")));
            }
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("the metrics of a job are not valid JSON: " + e.getOriginalMessage(), e);
        }
        throw new IllegalArgumentException("the metrics of a job must be a JSON object");
    }

    /** Returns these metrics in the form that {@link #fromJson} reads. */
    public String toJson() {
        return Json.RECORDS.toTree(this).without("type").toString();
    }

    /** Returns the metrics of the source, operator or sink with the given name, once a worker has reported them. */
    public Optional<OperatorMetrics> operator(String name) {
        return operators.stream().filter(each -> each.operator().equals(name)).findFirst();
    }
}
