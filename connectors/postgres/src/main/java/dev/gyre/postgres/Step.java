package dev.gyre.postgres;

import dev.gyre.stream.api.Change;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.RawRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The outputs of one loaded row or one log entry. They are emitted together, between two snapshots. */
final class Step<T> {
    private final List<Consumer<Output<Change<T>>>> outputs = new ArrayList<>(2);
    private final Position after;

    Step(Position after) {
        this.after = after;
    }

    void emit(Change<T> change) {
        outputs.add(out -> out.emit(change));
    }

    void reject(RawRecord row, Throwable cause) {
        outputs.add(out -> out.reject(row, cause));
    }

    /** Passes the outputs on, and returns the position after them. */
    Position replay(Output<Change<T>> out) {
        outputs.forEach(output -> output.accept(out));
        return after;
    }
}
