package dev.gyre.maelstrom.cli;

import dev.gyre.core.checker.elle.ConsistencyModel;
import dev.gyre.core.search.World;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags of the Kafka and transaction workloads, with the same names as in Maelstrom. */
final class KeyWorkloadFlags {
    @Option(
            names = "--consistency-models",
            paramLabel = "MODELS",
            defaultValue = "strict-serializable",
            description = "The consistency models to check transactions against, separated by commas. Default:"
                    + " ${DEFAULT-VALUE}.")
    private String consistencyModels = "";

    @Option(
            names = "--max-txn-length",
            paramLabel = "N",
            description = "The maximum number of operations in a transaction. Default: 4" + TestFlags.DRAWN)
    private @Nullable Integer maxTxnLength;

    @Option(
            names = "--key-count",
            paramLabel = "N",
            description = "The number of keys in use at a time, for kafka and the transaction workloads. Default: 10"
                    + TestFlags.DRAWN)
    private @Nullable Integer keyCount;

    @Option(
            names = "--max-writes-per-key",
            paramLabel = "N",
            description = "The number of writes after which a key is replaced by a new one, for kafka and the"
                    + " transaction workloads. Default: 16" + TestFlags.DRAWN)
    private @Nullable Integer maxWritesPerKey;

    /**
     * Returns the key settings.
     *
     * @throws UsageError if a value is out of range
     */
    World.Keys settings(World.Keys defaults) {
        var keys = new World.Keys(
                Objects.requireNonNullElse(keyCount, defaults.count()),
                Objects.requireNonNullElse(maxWritesPerKey, defaults.writesMax()),
                Objects.requireNonNullElse(maxTxnLength, defaults.txnLengthMax()));
        FlagParsers.fromOneTo(World.Keys.MAX, "--max-txn-length", keys.txnLengthMax());
        FlagParsers.fromOneTo(World.Keys.MAX, "--key-count", keys.count());
        FlagParsers.atLeastOne("--max-writes-per-key", keys.writesMax());
        return keys;
    }

    /**
     * Returns the consistency models to check.
     *
     * @throws UsageError if a model is unknown
     */
    Set<ConsistencyModel> models() {
        return models(consistencyModels);
    }

    /**
     * Parses a comma-separated list of consistency models.
     *
     * @throws UsageError if a model is unknown
     */
    static Set<ConsistencyModel> models(String names) {
        var models = EnumSet.noneOf(ConsistencyModel.class);
        for (var name : names.split(",", -1)) {
            models.add(model(name.strip()));
        }
        return models;
    }

    private static ConsistencyModel model(String name) {
        try {
            return ConsistencyModel.named(name);
        } catch (IllegalArgumentException e) {
            var known = Arrays.stream(ConsistencyModel.values())
                    .map(ConsistencyModel::label)
                    .toList();
            throw FlagParsers.unknown("consistency model", name, known);
        }
    }
}
