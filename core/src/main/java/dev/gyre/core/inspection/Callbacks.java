package dev.gyre.core.inspection;

import dev.gyre.core.Promise;
import dev.gyre.core.inspection.ClassFile.Member;
import dev.gyre.core.inspection.ClassFile.Site;
import dev.gyre.core.types.ClassCache;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds out from their class files how the functions of an application use their argument. Running a function cannot show
 * that, because {@code outcome instanceof Outcome.Ok} leaves no trace.
 *
 * <p>The class of a lambda does not reveal its body, only the class that has created it and the types that it captures.
 * If several lambdas of that class fit, the place that passes the lambda to the promise selects among them. The answer
 * is the most that any of the remaining ones can do.
 */
public final class Callbacks {
    private static final String PROMISE = Promise.class.getName().replace('.', '/');
    private static final List<String> FUNCTION_METHODS = List.of("accept", "apply");

    private static final ClassCache<ArgumentUse> RESULTS = new ClassCache<>() {
        @Override
        protected ArgumentUse computeValue(Class<?> function) {
            var owner = function.getName().replaceFirst("\\$\\$Lambda.*", "");
            if (ServiceInspection.isPlatform(owner.replace('.', '/'))) {
                return ArgumentUse.ANY;
            }
            return ClassFile.of(function, owner).stream()
                    .flatMap(file -> function.isHidden() ? usesOfLambda(function, file) : usesOfClass(function, file))
                    .max(Comparator.naturalOrder())
                    .orElse(ArgumentUse.ANY);
        }
    };

    private Callbacks() {}

    /**
     * Returns how a {@code Consumer} or {@code Function} uses its argument. One that asks a promise for its outcome may do
     * anything. Call this while the function is being passed to a promise. Each class is inspected only once.
     */
    public static ArgumentUse useOf(Object function) {
        return RESULTS.get(function.getClass());
    }

    private static Stream<ArgumentUse> usesOfClass(Class<?> function, ClassFile file) {
        return Arrays.stream(function.getDeclaredMethods())
                .filter(method -> FUNCTION_METHODS.contains(method.getName()) && !method.isBridge())
                .map(method -> useIn(file, signature(method), false));
    }

    private static String signature(Method method) {
        return method.getName()
                + MethodType.methodType(method.getReturnType(), method.getParameterTypes())
                        .toMethodDescriptorString();
    }

    private static Stream<ArgumentUse> usesOfLambda(Class<?> function, ClassFile file) {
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
        return (passedHere.isEmpty() ? fitting : passedHere)
                .stream().map(lambda -> useInBody(function, file, lambda.body()));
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

    /** The body of a method reference may be in another class. */
    private static ArgumentUse useInBody(Class<?> function, ClassFile creator, Member body) {
        var owner = body.owner().equals(creator.name()) ? Optional.of(creator) : ClassFile.of(function, body.owner());
        return owner.map(file -> useIn(file, body.signature(), true)).orElse(ArgumentUse.ANY);
    }

    private static ArgumentUse useIn(ClassFile file, String method, boolean mayBeOfSubclass) {
        var parameter = file.lastParameters().get(method);
        boolean asksPromise = file.methods().getOrDefault(method, List.of()).stream()
                .map(ClassFile.Use::target)
                .anyMatch(call -> call.owner().equals(PROMISE) && call.name().equals("outcome"));
        return parameter == null || asksPromise || (mayBeOfSubclass && parameter.isOverridable())
                ? ArgumentUse.ANY
                : parameter.use();
    }
}
