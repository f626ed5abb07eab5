package dev.gyre.bench.stateful;

import dev.gyre.bench.stateful.engine.Engine;
import dev.gyre.bench.stateful.flink.FlinkEngine;
import java.util.Locale;

/** The engines that are compared. */
enum Contender {
    GYRE,
    FLINK;

    Engine engine(Engine.Setup setup) {
        return switch (this) {
            case GYRE -> new GyreEngine(setup);
            case FLINK -> new FlinkEngine(setup);
        };
    }

    /** Returns the name of its class path. Each has its own build of RocksDB, with the same class names. */
    String classPathName() {
        return this + "-rocksdb";
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
