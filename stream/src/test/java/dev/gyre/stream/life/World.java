package dev.gyre.stream.life;

import dev.gyre.stream.snapshot.MemorySnapshots;
import java.util.List;

/** The state that outlives all nodes of a job. */
final class World {
    final Input input = new Input();
    final Account account = new Account();
    final MemorySnapshots snapshots = new MemorySnapshots();
    final Readings readings;

    private String throwing = "";

    World(long seed) {
        this.readings = new Readings(seed);
    }

    /** Ends all partitions for the current run. */
    void endInput() {
        input.endAll();
        readings.end();
    }

    /** Reopens the input, for a job that has completed after running as the given versions. */
    void readOn(List<Version> versions) {
        input.readOn();
        readings.readOn(versions);
    }

    /** Makes a function of the job throw at its next record. */
    void letThrow(String function) {
        throwing = function;
    }

    /** Called by a function of the job for each record; throws if a failure was requested. */
    void pass(String function) {
        if (throwing.equals(function)) {
            throwing = "";
            throw new OnPurpose(function);
        }
    }

    /** The exception that a function throws for an injected failure. */
    static final class OnPurpose extends RuntimeException {
        private static final long serialVersionUID = 1;

        OnPurpose(String function) {
            super(function + " throws on purpose");
        }
    }
}
