package dev.gyre.testsupport;

import java.lang.StackWalker.StackFrame;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;

/** The test method on the stack of the calling thread. */
final class RunningTest {
    private RunningTest() {}

    /** Returns the name of the test as {@code -Dtest} expects it, or a placeholder on another thread than the test's. */
    static String name() {
        return method().map(
                        test -> ReplayCommand.testName(test.getDeclaringClass().getName(), test.getName()))
                .orElse("TEST");
    }

    /** Fails if the test is not marked as a {@link Sweep}, because no search would find it. */
    static void requireSweep() {
        if (method().filter(test -> !test.isAnnotationPresent(Sweep.class)).isPresent()) {
            throw new IllegalStateException(name() + " uses Seeds; mark it with @Sweep, so that searches include it");
        }
    }

    private static Optional<Method> method() {
        return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .walk(frames -> frames.filter(frame -> frame.getClassName().startsWith("dev.gyre."))
                        .flatMap(RunningTest::testsOf)
                        .findFirst());
    }

    private static Stream<Method> testsOf(StackFrame frame) {
        return Arrays.stream(frame.getDeclaringClass().getDeclaredMethods())
                .filter(method -> method.getName().equals(frame.getMethodName()))
                .filter(method -> AnnotationSupport.isAnnotated(method, Testable.class));
    }
}
