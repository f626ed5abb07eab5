package dev.gyre.stream.model;

import dev.gyre.stream.Job;
import dev.gyre.stream.Stream;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.seeded.SeededJob;

/** The sources and sinks that connect a drawn job to the engine that runs it. */
public interface Connectors {
    /** Those of a {@link dev.gyre.stream.seeded.SeededRun}. */
    Connectors SEEDED = new Connectors() {
        @Override
        public <T> Stream<T> source(Job.Flow flow, String name) {
            return SeededJob.source(flow, name);
        }

        @Override
        public <T> Sink<T> sink(String name) {
            return SeededJob.sink(name);
        }

        @Override
        public boolean controlsSilences() {
            return true;
        }
    };

    <T> Stream<T> source(Job.Flow flow, String name);

    /** Returns a transactional sink. */
    <T> Sink<T> sink(String name);

    /** Returns whether a source is silent only where the input says so. Otherwise its partitions must never become idle. */
    boolean controlsSilences();
}
