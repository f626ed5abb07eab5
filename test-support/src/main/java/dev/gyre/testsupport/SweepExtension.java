package dev.gyre.testsupport;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/**
 * The JUnit extension behind {@link Sweep}. If one seed is selected, it applies the {@link SeedLimit} to the whole test,
 * which may pass its seed to a simulator instead of calling {@link Seeds#forEach}.
 */
final class SweepExtension implements InvocationInterceptor {
    @Override
    public void interceptTestMethod(
            Invocation<@Nullable Void> test, ReflectiveInvocationContext<Method> call, ExtensionContext context)
            throws Throwable {
        run(test);
    }

    @Override
    public void interceptTestTemplateMethod(
            Invocation<@Nullable Void> test, ReflectiveInvocationContext<Method> call, ExtensionContext context)
            throws Throwable {
        run(test);
    }

    private static void run(Invocation<@Nullable Void> test) throws Throwable {
        if (!SeedSelection.isSingleSelected()) {
            test.proceed();
            return;
        }
        try (var limit = new SeedLimit(SeedLimit.setting())) {
            var failure = limit.failureOf(test::proceed);
            if (failure.isPresent()) {
                throw failure.get();
            }
        }
    }
}
