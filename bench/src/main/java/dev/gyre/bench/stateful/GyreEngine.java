package dev.gyre.bench.stateful;

import dev.gyre.bench.Input;
import dev.gyre.bench.InputSource;
import dev.gyre.bench.nexmark.Event;
import dev.gyre.bench.nexmark.queries.Query;
import dev.gyre.bench.stateful.engine.Engine;
import dev.gyre.bench.stateful.engine.LargeState;
import dev.gyre.bench.stateful.engine.Meter;
import dev.gyre.bench.stateful.flink.FlinkEngine;
import dev.gyre.bench.stateful.tables.SalesJob;
import dev.gyre.bench.stateful.tables.ShopEvent;
import dev.gyre.flink.FlinkJobs;
import dev.gyre.flink.JobDefinition;
import dev.gyre.stream.Job;
import dev.gyre.stream.JobSettings;
import dev.gyre.stream.LocalJob;
import dev.gyre.stream.StateStorage;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.State;
import java.nio.file.Path;

/** Gyre, as a {@link LocalJob} or on the Flink cluster of its rival. */
record GyreEngine(Setup setup, Contender contender) implements Engine {
    private static final Sink<Object> TALLY = context -> {
        var tally = Meter.newTally();
        return (result, time) -> tally.add(result);
    };

    @Override
    public void runNexmark(Query query, Input<Event> events, Path data, Path files) throws Exception {
        int workers = setup.workers();
        var folder = files.toString();
        run(
                () -> Job.named(
                        query.toString(),
                        flow -> query.addTo(flow, new InputSource<>(events, workers), TALLY, Path.of(folder))),
                Storage.HEAP,
                data);
    }

    @Override
    public void runLargeState(Input<Long> keys, Path data) throws Exception {
        int workers = setup.workers();
        JobDefinition job = () -> Job.named(
                "large-state",
                flow -> flow.source("keys", new InputSource<>(keys, workers))
                        .keyBy("key", key -> key)
                        .stateful("value", GyreEngine::update)
                        .sink("results", TALLY));
        run(job, Storage.ROCKSDB, data);
    }

    @Override
    public void runTables(Input<ShopEvent> events, Storage storage, boolean isCombined, Path data) throws Exception {
        int workers = setup.workers();
        run(() -> SalesJob.of(new InputSource<>(events, workers), TALLY, isCombined), storage, data);
    }

    private StateStorage stateOf(Storage storage) {
        if (contender == Contender.GYRE_DEFAULT && setup.cacheBytes() > 0) {
            return StateStorage.heap().withCacheBytes(setup.cacheBytes());
        }
        return contender == Contender.GYRE && storage == Storage.ROCKSDB
                ? StateStorage.rocksDb().withNativeBytes(setup.nativeBytes())
                : StateStorage.heap();
    }

    private static void update(Long key, Long record, State<byte[]> state, Output<Long> out) {
        byte[] value = state.get().orElse(null);
        state.set(LargeState.next(key, value));
        out.emit(LargeState.checksum(value));
    }

    private void run(JobDefinition definition, Storage storage, Path data) throws Exception {
        if (contender == Contender.GYRE_ON_FLINK) {
            var environment = new FlinkEngine(setup).environment(storage, data);
            FlinkJobs.add(definition, environment);
            environment.execute();
        } else {
            runLocally(definition.get().stateIn(stateOf(storage).in(data.resolve("state"))), data);
        }
    }

    private void runLocally(Job job, Path data) throws InterruptedException {
        var settings = JobSettings.workers(setup.workers())
                .withSnapshotInterval(setup.snapshotPause())
                .withDataDir(data)
                .withRestarts(0); // a restart would count results twice
        try (var running = LocalJob.start(job, settings)) {
            running.await();
        }
    }
}
