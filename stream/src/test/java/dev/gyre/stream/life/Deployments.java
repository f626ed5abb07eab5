package dev.gyre.stream.life;

import dev.gyre.stream.life.Census.Fate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The versions of one life: which is installed at each node, which were accepted, and which is on trial. A version is
 * on trial from its first installation until it is refused, withdrawn, or has committed output for new input.
 */
final class Deployments {
    private final Census census;
    private final List<Version> accepted = new ArrayList<>();
    private final List<Version> installed;
    private Optional<Trial> trial = Optional.empty();
    private int lastNumber;
    private Runnable onRefusal = () -> {};

    /** A version on trial, and the changes that have had an effect on it. */
    private static final class Trial {
        final Version version;
        final List<Change> changes;
        final boolean isMixed;
        boolean isRefused;

        Trial(Version version, List<Change> changes, boolean isMixed) {
            this.version = version;
            this.changes = changes;
            this.isMixed = isMixed;
        }
    }

    Deployments(Version first, Census census) {
        this.census = census;
        this.accepted.add(first);
        this.installed = new ArrayList<>(Collections.nCopies(Life.MAX_NODES, first));
    }

    /** Sets what is run when the version on trial is first refused. */
    void onRefusal(Runnable action) {
        onRefusal = action;
    }

    List<Version> accepted() {
        return Collections.unmodifiableList(accepted);
    }

    Version installedAt(int node) {
        return installed.get(node);
    }

    boolean isOnTrial() {
        return trial.isPresent();
    }

    /** Puts a changed version on trial, unless the changes have no effect on the current one. */
    void begin(List<Change> changes, boolean isMixed) {
        var version = accepted.getLast();
        var effective = new ArrayList<Change>();
        for (var change : changes) {
            var changed = change.applyTo(version);
            if (!changed.equals(version)) {
                effective.add(change);
            }
            version = changed;
        }
        if (!version.equals(accepted.getLast())) {
            trial = Optional.of(new Trial(version.numbered(++lastNumber), effective, isMixed));
        }
    }

    /** Selects the version for a node's next start: the one on trial, or the current one if that has been refused. */
    void install(int node) {
        installed.set(
                node,
                trial.filter(one -> !one.isRefused).map(one -> one.version).orElse(accepted.getLast()));
    }

    void installEverywhere() {
        for (int node = 0; node < installed.size(); node++) {
            install(node);
        }
    }

    /**
     * Notes that a node has refused to run {@code version}.
     *
     * @throws AssertionError if it had to run it
     */
    void refused(Version version, RuntimeException reason) {
        var refused = trial.filter(one -> one.version.equals(version))
                .orElseThrow(() -> new AssertionError("the accepted program cannot resume: " + reason, reason));
        if (refused.changes.stream().allMatch(Change::isAllowed)) {
            throw new AssertionError("the allowed changes " + refused.changes + " are refused: " + reason, reason);
        }
        if (!refused.isRefused) {
            refused.isRefused = true;
            onRefusal.run();
        }
    }

    /** Ends the trial before the version has reached a majority of the nodes. */
    void withdraw() {
        end(Fate.WITHDRAWN);
    }

    /** Ends the trial, because the job has committed output for input that was added after the installation. */
    void conclude() {
        trial.filter(one -> !one.isRefused).ifPresent(one -> accepted.add(one.version));
        end(trial.filter(one -> one.isRefused).isPresent() ? Fate.REFUSED : Fate.ACCEPTED);
    }

    private void end(Fate fate) {
        trial.ifPresent(ended -> census.count(ended.changes, ended.isMixed, fate));
        trial = Optional.empty();
    }
}
