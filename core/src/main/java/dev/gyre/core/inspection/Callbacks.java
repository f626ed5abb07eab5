package dev.gyre.core.inspection;

import dev.gyre.core.Promise;
import dev.gyre.core.inspection.ClassFile.Member;
import dev.gyre.core.inspection.ClassFile.Site;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Recognizes the functions of an application that never use their argument, by their class files. Running a function
 * cannot show that, because {@code outcome instanceof Outcome.Ok} leaves no trace.
 *
 * <p>The class of a lambda does not reveal its body, only the class that has created it and the types that it captures.
 * If several lambdas of that class fit, the place that passes the lambda to the promise selects among them. The answer
 * is true only if it holds for all that remain.
 */
public final class Callbacks {
    private static final String PROMISE = Promise.class.getName().replace('.', '/');
    private static final List<String> FUNCTION_METHODS = List.of("accept", "apply");

    private static final ClassValue<Boolean> RESULTS = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> function) {
            var owner = function.getName().replaceFirst("\\$\\$Lambda.*", "");
            return !ServiceInspection.isPlatform(owner.replace('.', '/'))
                    && ClassFile.of(function, owner)
                            .filter(file ->
                                    function.isHidden() ? lambdaIgnores(function, file) : classIgnores(function, file))
                            .isPresent();
        }
    };

    private Callbacks() {}

    /**
     * Returns whether a {@code Consumer} or {@code Function} certainly neither uses its argument nor asks a promise for
     * its outcome. Call this while the function is being passed to a promise. Each class is inspected only once.
     */
    public static boolean ignoresArgument(Object function) {
        return RESULTS.get(function.getClass());
    }

    private static boolean classIgnores(Class<?> function, ClassFile file) {
        var methods = Arrays.stream(function.getDeclaredMethods())
                .filter(method -> FUNCTION_METHODS.contains(method.getName()) && !method.isBridge())
                .map(Callbacks::signature)
                .toList();
        return !methods.isEmpty() && methods.stream().allMatch(method -> ignores(file, method));
    }

    private static String signature(Method method) {
        return method.getName()
                + MethodType.methodType(method.getReturnType(), method.getParameterTypes())
                        .toMethodDescriptorString();
    }

    private static boolean lambdaIgnores(Class<?> function, ClassFile file) {
        var descriptor = MethodType.methodType(
                        function.getInterfaces()[0], function.getDeclaredConstructors()[0].getParameterTypes())
                .toMethodDescriptorString();
        var fitting = file.lambdas().stream()
                .filter(lambda -> lambda.descriptor().equals(descriptor))
                .toList();
        var caller = callingSite(file.name().replace('/', '.'));
        var passedHere = fitting.stream()
                .filter(lambda -> caller.isPresent() && lambda.passedAt().equals(caller))
                .toList();
        var candidates = passedHere.isEmpty() ? fitting : passedHere;
        return !candidates.isEmpty()
                && candidates.stream().allMatch(lambda -> bodyIgnores(function, file, lambda.body()));
    }

    /** Returns where a class is calling the promise, or empty if the caller is another class. */
    private static Optional<Site> callingSite(String className) {
        return StackWalker.getInstance()
                .walk(frames -> frames.dropWhile(frame -> !isPromise(frame))
                        .dropWhile(Callbacks::isPromise)
                        .findFirst())
                .filter(caller -> caller.getClassName().equals(className))
                .map(caller -> new Site(
                        caller.getMethodName(),
                        caller.getLineNumber() < 0 ? caller.getByteCodeIndex() : caller.getLineNumber()));
    }

    private static boolean isPromise(StackWalker.StackFrame frame) {
        return frame.getClassName().equals(Promise.class.getName());
    }

    /** The body of a method reference may be in another class, and counts only if it cannot be overridden. */
    private static boolean bodyIgnores(Class<?> function, ClassFile creator, Member body) {
        var owner = body.owner().equals(creator.name()) ? Optional.of(creator) : ClassFile.of(function, body.owner());
        return owner.filter(file -> !file.ignoringMethods().getOrDefault(body.signature(), true))
                .filter(file -> ignores(file, body.signature()))
                .isPresent();
    }

    private static boolean ignores(ClassFile file, String method) {
        return file.ignoringMethods().containsKey(method)
                && file.methods().getOrDefault(method, List.of()).stream()
                        .map(ClassFile.Use::target)
                        .noneMatch(call ->
                                call.owner().equals(PROMISE) && call.name().equals("outcome"));
    }
}
