package dev.gyre.bench.stateful;

import dev.gyre.bench.stateful.engine.Engine;
import dev.gyre.bench.stateful.flink.FlinkEngine;
import java.util.Locale;

/** The engines that are compared. */
enum Contender {
    GYRE,
    GYRE_ON_FLINK,
    FLINK;

    Engine engine(Engine.Setup setup) {
        return switch (this) {
            case GYRE -> new GyreEngine(setup, false);
            case GYRE_ON_FLINK -> new GyreEngine(setup, true);
            case FLINK -> new FlinkEngine(setup);
        };
    }

    /** Returns the name of its class path. Gyre and Flink each have their own build of RocksDB, with the same class names. */
    String classPathName() {
        return (this == GYRE ? GYRE : FLINK) + "-rocksdb";
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
