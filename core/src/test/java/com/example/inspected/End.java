package com.example.inspected;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import java.util.function.Consumer;

/** The ways in which an application writes the last callback of a chain of promises. */
public enum End {
    IGNORE(false),
    IGNORE_BEHIND_WIDE_VALUES(false),
    IGNORE_IN_A_VARIABLE(false),
    IGNORE_IN_A_CLASS(false),
    IGNORE_IN_A_METHOD(false),
    IGNORE_IN_ANOTHER_CLASS(false),
    CATCH(true),
    TEST(true),
    TEST_IN_A_CONDITIONAL(true),
    TEST_IN_A_CLASS(true),
    ASK_THE_PROMISE(true);

    private final boolean reads;

    End(boolean reads) {
        this.reads = reads;
    }

    /** Returns whether the callback looks at the outcome. */
    public boolean reads() {
        return reads;
    }

    /** Appends the callback, which runs {@code effect} whatever the outcome is. */
    @SuppressWarnings("UnnecessaryMethodReference") // one of the ways
    public void append(Promise<?> chain, Runnable effect) {
        switch (this) {
            case IGNORE -> chain.whenDone(outcome -> effect.run());
            case IGNORE_BEHIND_WIDE_VALUES -> {
                long count = name().length();
                double share = count / 2.0;
                chain.whenDone(outcome -> run(effect, count > share));
            }
            case IGNORE_IN_A_VARIABLE -> {
                var name = name();
                Consumer<Outcome<?>> callback = outcome -> run(effect, name.isEmpty());
                chain.whenDone(callback);
            }
            case IGNORE_IN_A_CLASS -> chain.whenDone(new Ignoring(effect));
            case IGNORE_IN_A_METHOD -> new Ignoring(effect).appendTo(chain);
            case IGNORE_IN_ANOTHER_CLASS -> chain.whenDone(new Ignoring(effect)::accept);
            case CATCH ->
                chain.whenDone(outcome -> {
                    try {
                        outcome.orThrow();
                    } catch (RpcError handled) {
                        effect.run();
                        return;
                    }
                    effect.run();
                });
            case TEST -> chain.whenDone(outcome -> run(effect, outcome instanceof Outcome.Ok));
            case TEST_IN_A_CONDITIONAL ->
                chain.whenDone(reads ? outcome -> run(effect, outcome instanceof Outcome.Ok) : outcome -> effect.run());
            case TEST_IN_A_CLASS -> chain.whenDone(new Testing(effect));
            case ASK_THE_PROMISE -> chain.whenDone(outcome -> run(effect, chain.outcome() instanceof Outcome.Ok));
        }
    }

    /** Appends a callback that passes an error on only if it is strict, and then runs {@code effect}. */
    public static void appendLenient(Promise<?> chain, boolean isStrict, Runnable effect) {
        chain.whenDone(outcome -> {
            if (isStrict) {
                outcome.orThrow();
            }
            effect.run();
        });
    }

    @SuppressWarnings("UnusedVariable") // makes the callers evaluate something
    private static void run(Runnable effect, boolean unused) {
        effect.run();
    }

    private record Ignoring(Runnable effect) implements Consumer<Outcome<?>> {
        @Override
        public void accept(Outcome<?> outcome) {
            effect.run();
        }

        void appendTo(Promise<?> chain) {
            chain.whenDone(this::finish);
        }

        @SuppressWarnings("UnusedVariable") // the subject of the test
        private void finish(Outcome<?> outcome) {
            effect.run();
        }
    }

    private record Testing(Runnable effect) implements Consumer<Outcome<?>> {
        @Override
        public void accept(Outcome<?> outcome) {
            run(effect, outcome instanceof Outcome.Ok);
        }
    }
}
