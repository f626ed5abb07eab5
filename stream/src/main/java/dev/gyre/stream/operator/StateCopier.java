package dev.gyre.stream.operator;

import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.stream.codec.Copies;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.operator.NoticeSource.Notice;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The copier of one operator's state at one worker, which has notices if it matters that an object cannot be copied. Such
 * an object is not refused, because the function may never modify it.
 */
public final class StateCopier {
    /** The number of defaults that are remembered. A function has few constants, and uses them early. */
    private static final int MAX_DEFAULTS = 16;

    private static final String ADVICE = "register the class or a codec for it with flow.types(…)";

    private final UnaryOperator<Object> defaults;
    private final UnaryOperator<Object> states;

    /** The first objects in defaults that could not be copied. One that is created for each call does no harm. */
    private final List<Object> uncopiedDefaults = new ArrayList<>();

    private @Nullable Class<?> sharedDefault;
    private @Nullable Class<?> uncopiedState;

    public StateCopier(Types types) {
        this.defaults = Copies.reporting(types, this::defaultNotCopied);
        this.states = Copies.reporting(types, shared -> uncopiedState = shared.getClass());
    }

    /** Copies the default for a key that has no state. */
    public Object copyDefault(Object value) {
        return defaults.apply(value);
    }

    /** Copies state for a call that may have to be undone. */
    public Object copyState(Object value) {
        return states.apply(value);
    }

    /** Returns whether all results of {@link #copyState} have been independent of their originals. */
    public boolean hasCopiedAllState() {
        return uncopiedState == null;
    }

    @SuppressWarnings("ReferenceEquality") // sharing is a matter of identity
    private void defaultNotCopied(Object value) {
        for (var earlier : uncopiedDefaults) {
            if (earlier == value) {
                sharedDefault = value.getClass();
                return;
            }
        }
        if (uncopiedDefaults.size() < MAX_DEFAULTS) {
            uncopiedDefaults.add(value);
        }
    }

    /** Returns a notice if one mutable object has been handed out as a default more than once. */
    public Optional<Notice> defaultNotice() {
        return Optional.ofNullable(sharedDefault)
                .map(type -> new Notice(
                        0,
                        OperatorProblem.DEFAULT_STATE_SHARED.problem("gives all keys the same " + type.getTypeName()
                                + " as the default of their state, because it cannot be"
                                + " copied. If it is modified in place, create one for each call, or " + ADVICE)));
    }

    /** Returns the notice that is due for a failed call, if some state could not be copied. */
    public Optional<Notice> rollbackNotice() {
        return Optional.ofNullable(uncopiedState)
                .map(type -> new Notice(
                        0,
                        OperatorProblem.STATE_NOT_ROLLED_BACK.problem(
                                "cannot undo what a failed record has changed in a " + type.getTypeName()
                                        + " of its state, because"
                                        + " that cannot be copied. If it is modified in place, " + ADVICE)));
    }
}
