package dev.gyre.stream.monitor;

import dev.gyre.stream.control.JobPhase;
import dev.gyre.stream.control.SourceStatus;
import dev.gyre.stream.metrics.JobMetrics;
import dev.gyre.stream.metrics.Recommendation;
import dev.gyre.stream.metrics.SnapshotMetrics;
import java.util.List;
import java.util.Optional;

/** The part of {@link JobMetrics} that concerns the job as a whole, and that no worker measures. */
record JobSummary(
        String job,
        JobPhase phase,
        int parallelism,
        int keyGroups,
        long version,
        long recoveries,
        long rescales,
        SnapshotMetrics snapshots,
        Optional<Recommendation> recommendation) {
    JobMetrics with(List<SourceStatus> sources, Measurements measured) {
        return new JobMetrics(
                job,
                phase,
                parallelism,
                keyGroups,
                version,
                recoveries,
                rescales,
                snapshots,
                sources,
                measured.partitions(),
                measured.stages(),
                measured.operators(),
                measured.workers(),
                recommendation);
    }
}
