package dev.gyre.core.checker.elle;

import dev.gyre.core.checker.CheckResult;
import dev.gyre.core.history.Operation;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Judges transactions over registers that are overwritten and read (Elle, "rw-register").
 *
 * <p>A value shows who wrote it, but not which value it replaced. Of the order of versions is known that
 * the initial one is first, that a transaction's write follows what it had read of the same register (which
 * read-committed implies, and which is taken for granted of read-uncommitted), and, if
 * {@linkplain KeyAssumption assumed}, what processes or real time say. The details say how much that is:
 * {@code version-edge-count} pairs of versions were put in order, of {@code version-pair-count}. If it shows nothing
 * bad, an order of all versions is searched that the models allow. So the verdict is exact: what is called valid has such an
 * order, what is called invalid has none; and if there are too many to try, the verdict is unknown.
 *
 * <p>A read of a value that nobody wrote is worth a warning, and is taken for a read of nothing: many nodes answer 0 for a
 * register without a value.
 *
 * <p>A transaction whose outcome is unknown counts as done if something it wrote was read. A failed one must leave no
 * trace. The other details are those of {@link ListAppendChecker}.
 */
public final class RwRegisterChecker {
    private final CheckerSettings settings;
    private final Set<KeyAssumption> assumptions;

    /** Judges by these models, at least one, and assumes nothing of keys. */
    public RwRegisterChecker(Set<ConsistencyModel> models) {
        this(models, Set.of(), ListAppendChecker.DEPENDENCIES_MAX_DEFAULT);
    }

    /**
     * Judges by these models within a budget. If a history has more dependencies than that, and those within it show
     * nothing bad, the verdict is unknown.
     *
     * @param models what should hold, at least one
     * @param assumptions what is taken for granted of each key
     * @param dependenciesMax the most dependencies, of transactions and of versions, to look at, at least 1
     */
    public RwRegisterChecker(Set<ConsistencyModel> models, Set<KeyAssumption> assumptions, int dependenciesMax) {
        this.settings = new CheckerSettings(models, dependenciesMax);
        this.assumptions = EnumSet.noneOf(KeyAssumption.class);
        this.assumptions.addAll(assumptions);
    }

    /** Judges a history. Answers must repeat their requests with the values of reads filled in. */
    public CheckResult check(List<Operation<List<RegisterOp>, List<RegisterOp>>> history) {
        var findings = new AnomalyCollector();
        var transactions = new TransactionsByOutcome<>(history, RwRegisterChecker::answers, findings);
        var tolerated = List.of(AnomalyType.UNWRITTEN_READ);
        var verdict = new VerdictBuilder<>(settings, transactions, findings, TransactionText::of, tolerated);
        var versions = new RegisterVersionIndex(transactions);
        if (versions.repeated().isPresent()) {
            return verdict.ambiguous(versions.repeated().get());
        }
        new RegisterAnomalyScan(transactions, versions, findings).run();
        var versionOrder = new InferredVersionOrder(transactions, versions, findings, settings.dependenciesMax());
        versionOrder.run(assumptions);
        return verdict.of(new RegisterDependencyInference(transactions, versions, versionOrder));
    }

    private static boolean answers(RegisterOp request, RegisterOp answer) {
        return (request instanceof RegisterOp.Read && answer instanceof RegisterOp.Read)
                ? request.key().equals(answer.key())
                : request.equals(answer);
    }
}
