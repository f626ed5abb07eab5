package dev.gyre.bench.stream.flink;

import dev.gyre.bench.stream.Feed;
import dev.gyre.bench.stream.StreamContender;
import dev.gyre.bench.stream.Workload;
import dev.gyre.bench.stream.gyre.GyreStream;
import dev.gyre.flink.FlinkJobs;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/** Our jobs, unchanged, on Flink. */
public final class GyreOnFlink implements StreamContender {
    /** In the table, where it is compared with the jobs that are written for Flink. */
    public static final String NAME = "hosted";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public String settings() {
        return "the jobs of ours by FlinkJobs.add, with the configuration of flink";
    }

    @Override
    public void run(Workload workload) throws Exception {
        var environment = StreamExecutionEnvironment.createLocalEnvironment(
                Feed.PARTITIONS, FlinkContender.configuration(workload));
        FlinkJobs.add(() -> GyreStream.job(workload), environment);
        environment.execute(workload.id());
    }
}
