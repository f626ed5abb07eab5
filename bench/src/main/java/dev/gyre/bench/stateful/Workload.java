package dev.gyre.bench.stateful;

import dev.gyre.bench.nexmark.Generator;
import dev.gyre.bench.nexmark.queries.Query;
import dev.gyre.bench.stateful.engine.Digest;
import dev.gyre.bench.stateful.engine.Engine;
import dev.gyre.bench.stateful.engine.Engine.Storage;
import dev.gyre.bench.stateful.engine.LargeState;
import dev.gyre.bench.stateful.engine.Meter;
import dev.gyre.bench.stateful.engine.Meter.Mark;
import dev.gyre.bench.stateful.engine.Meter.Metered;
import dev.gyre.bench.stateful.engine.PlainLoop;
import dev.gyre.bench.stateful.tables.SalesJob;
import dev.gyre.bench.stateful.tables.Shop;
import java.io.IOException;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A job with its input. */
sealed interface Workload extends Serializable {
    /** Returns a short name for the report. */
    String name();

    /** Returns a smaller workload to run first, which is not measured. */
    Optional<Workload> warmUp();

    /** Returns the digest of the correct results, if it can be computed without an engine. */
    Optional<Digest> expected();

    /** Returns the multiple of Flink's speed that Gyre should reach. */
    default double targetRatio() {
        return 2;
    }

    /** Runs the job in an empty folder, and returns the time that each of its phases took. */
    List<Phase> run(Engine engine, Path folder) throws Exception;

    /** A part of a run, which is a row of the report. */
    record Phase(String name, long records, Meter.Span span) implements Serializable {
        double rate() {
            return records / span.seconds();
        }
    }

    /** A query of Nexmark with its state on the heap. */
    record Nexmark(Query query, long events) implements Workload {
        private static final long SEED = 1;

        @Override
        public String name() {
            return query.toString();
        }

        @Override
        public Optional<Workload> warmUp() {
            return Optional.of(new Nexmark(query, Math.ceilDiv(events, 2)));
        }

        @Override
        public double targetRatio() {
            return query.isStateless() ? 1 : 2.5;
        }

        @Override
        public Optional<Digest> expected() {
            return Optional.empty();
        }

        @Override
        public List<Phase> run(Engine engine, Path folder) throws Exception {
            var files = Files.createDirectories(folder.resolve("files"));
            engine.runNexmark(query, new Metered<>(new Generator(SEED, events, 1)), folder.resolve("data"), files);
            Meter.reach(Mark.COMPLETE);
            tallyLines(files);
            return List.of(new Phase(name(), events, Meter.between(Mark.STARTED, Mark.COMPLETE)));
        }

        /** Adds each line of the committed files to the results, together with its folder. */
        private static void tallyLines(Path files) throws IOException {
            var tally = Meter.newTally();
            try (var paths = Files.find(files, Integer.MAX_VALUE, (path, attributes) -> isCommitted(path))) {
                for (var file : paths.toList()) {
                    var folder = files.relativize(file.resolveSibling("")).toString();
                    try (var lines = Files.lines(file)) {
                        lines.forEach(line -> tally.add(List.of(folder, line)));
                    }
                }
            }
        }

        private static boolean isCommitted(Path file) {
            return file.getFileName().toString().startsWith("part-");
        }
    }

    /** The job on tables, which emits each change or {@linkplain SalesJob#INTERVAL combines} them. */
    record Tables(Shop input, Storage storage, boolean isCombined) implements Workload {
        @Override
        public String name() {
            return isCombined ? "combined" : "tables";
        }

        @Override
        public Optional<Workload> warmUp() {
            return Optional.of(
                    new Tables(new Shop(input.accounts(), Math.ceilDiv(input.events(), 2)), storage, isCombined));
        }

        @Override
        public Optional<Digest> expected() {
            return Optional.of(new PlainLoop(input).compute());
        }

        @Override
        public double targetRatio() {
            return 1.7;
        }

        @Override
        public List<Phase> run(Engine engine, Path folder) throws Exception {
            engine.runTables(new Metered<>(input), storage, isCombined, folder);
            Meter.reach(Mark.COMPLETE);
            return List.of(new Phase(name(), input.events(), Meter.between(Mark.STARTED, Mark.COMPLETE)));
        }
    }

    /** The job whose state is much larger than the heap. */
    record OnDisk(LargeState input) implements Workload {
        @Override
        public String name() {
            return "large state";
        }

        @Override
        public Optional<Workload> warmUp() {
            return Optional.empty(); // the job runs for minutes
        }

        @Override
        public Optional<Digest> expected() {
            return Optional.of(input.expected());
        }

        @Override
        public List<Phase> run(Engine engine, Path folder) throws Exception {
            engine.runLargeState(new Metered<>(input), folder);
            Meter.reach(Mark.COMPLETE);
            return List.of(
                    new Phase("load", input.keys(), Meter.between(Mark.STARTED, Mark.LOADED)),
                    new Phase("update", input.updates(), Meter.between(Mark.LOADED, Mark.COMPLETE)));
        }
    }
}
