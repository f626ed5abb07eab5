package dev.gyre.maelstrom.simulate;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Service;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.search.Program;
import dev.gyre.core.simulation.Invariants;
import dev.gyre.core.simulation.NodeOutput;
import dev.gyre.core.simulation.RandomStreams;
import dev.gyre.core.simulation.SimulatedNode;
import dev.gyre.core.simulation.Timeline;
import java.lang.reflect.Constructor;
import java.lang.reflect.GenericSignatureFormatError;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.MalformedParameterizedTypeException;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Loads a {@link Service} class by its name and makes a program of it. */
public final class UserService {
    private final String name;
    private final List<String> arguments;

    private UserService(String name, List<String> arguments) {
        this.name = name;
        this.arguments = arguments;
    }

    /**
     * Loads a service class, and enables assertions in the classes that its loader has not initialized yet.
     *
     * @param name the fully qualified name of the class
     * @param loader the class loader to use
     * @param arguments the arguments for each node
     * @throws ClassNotFoundException if the class does not exist
     * @throws IllegalArgumentException if the class cannot be run; the message says why and what to do
     */
    public static Program<?, ?> load(String name, ClassLoader loader, List<String> arguments)
            throws ClassNotFoundException {
        var service = new UserService(name, arguments);
        try {
            var type = loadWithAssertions(name, loader);
            var program = service.program(type);
            Class.forName(type.getName(), true, loader); // report a failing static initializer here
            return program;
        } catch (LinkageError | TypeNotPresentException | MalformedParameterizedTypeException e) {
            throw service.wrong(notLoaded(e));
        }
    }

    static Class<?> loadWithAssertions(String name, ClassLoader loader) throws ClassNotFoundException {
        var type = ClassNames.load(name, loader);
        Optional.ofNullable(type.getClassLoader()).ifPresent(own -> own.setDefaultAssertionStatus(true));
        return type;
    }

    static String notLoaded(Throwable cause) {
        return "cannot be loaded: " + oneLine(cause)
                + "; check that its dependencies are on --class-path and that it was built for Java "
                + Runtime.version().feature() + " or older";
    }

    /**
     * Loads the invariants that the class {@code owner} declares, which must be for the class {@code service} if that is given.
     *
     * @throws ClassNotFoundException if one of the classes does not exist
     * @throws IllegalArgumentException if there are no such invariants
     */
    public static Invariants<?> invariants(String owner, Optional<String> service, ClassLoader loader)
            throws ClassNotFoundException {
        var declared = Invariants.declaredBy(ClassNames.load(owner, loader))
                .orElseThrow(() -> new IllegalArgumentException(
                        "the class needs a static method invariants() that returns " + Invariants.class.getName()));
        if (service.isPresent() && !declared.serviceClass().isAssignableFrom(ClassNames.load(service.get(), loader))) {
            throw new IllegalArgumentException("its invariants are for "
                    + declared.serviceClass().getName() + ", but the service is " + service.get());
        }
        return declared;
    }

    /**
     * Returns the program for an example class. One node is started to validate the arguments.
     *
     * @throws IllegalArgumentException if the node rejects the arguments
     */
    static Program<?, ?> of(Class<?> type, List<String> arguments) {
        var program = new UserService(type.getName(), arguments).program(type);
        var timeline = new Timeline();
        var output = NodeOutput.capture(timeline, line -> {});
        try (output) {
            node(program, timeline).start();
        }
        return program;
    }

    private static String oneLine(Throwable e) {
        var cause = e instanceof ExceptionInInitializerError && e.getCause() != null ? e.getCause() : e;
        return cause instanceof GenericSignatureFormatError
                ? "its generic signature is damaged"
                : cause.toString().lines().findFirst().orElse("");
    }

    private IllegalArgumentException wrong(String problem) {
        return new IllegalArgumentException("--service " + name + " " + problem);
    }

    private Program<?, ?> program(Class<?> type) {
        if (!Service.class.isAssignableFrom(type)) {
            throw wrong("is not a Service; the class must implement " + Service.class.getName() + nestedServices(type));
        }
        if (Modifier.isAbstract(type.getModifiers())) {
            throw wrong("is abstract; specify a concrete class");
        }
        var constructor = constructor(type);
        var payloads = ServiceTypeArgumentResolver.of(type)
                .orElseThrow(() -> wrong("does not declare its message type; implement Service<M, S> with a sealed"
                        + " interface of records as M"));
        var program = program(payloads, constructor);
        if (!payloads.getModule().isOpen(payloads.getPackageName(), ObjectMapper.class.getModule())) {
            throw closed(payloads);
        }
        return program;
    }

    /** Suggests the services inside a class, because a shell shortens an unquoted {@code Outer$Node} to {@code Outer}. */
    private static String nestedServices(Class<?> type) {
        var names = Arrays.stream(type.getDeclaredClasses())
                .filter(nested -> Service.class.isAssignableFrom(nested) && !Modifier.isAbstract(nested.getModifiers()))
                .map(nested -> type.getName() + "." + nested.getSimpleName())
                .sorted()
                .toList();
        return names.isEmpty() ? "" : "; its nested services are " + String.join(", ", names);
    }

    private Constructor<?> constructor(Class<?> type) {
        var constructors = type.getConstructors();
        var usable = Arrays.stream(constructors)
                .filter(it -> Arrays.equals(it.getParameterTypes(), new Class<?>[] {NodeContext.class}))
                .findFirst()
                .or(() -> Arrays.stream(constructors)
                        .filter(it -> it.getParameterCount() == 0)
                        .findFirst())
                .orElseThrow(() -> wrong("has no usable constructor; give it a public one that takes a NodeContext, or"
                        + " a public one without parameters"));
        if (!usable.trySetAccessible()) {
            throw closed(type);
        }
        return usable;
    }

    private IllegalArgumentException closed(Class<?> type) {
        return wrong("needs package " + type.getPackageName() + " of module "
                + type.getModule().getName()
                + ", which is not open to reflection; declare an open module, or add \"opens "
                + type.getPackageName() + ";\" to its module-info");
    }

    private <M> Program<M, ?> program(Class<M> payloads, Constructor<?> constructor) {
        var program = new Program<M, Object>(payloads, factory(constructor), arguments);
        try {
            node(program, new Timeline()); // validates the message types
        } catch (IllegalArgumentException e) {
            throw wrong("has message types that cannot be encoded: " + e.getMessage());
        }
        return program;
    }

    /** Creates a node without starting it. Its failures are ignored, because the first run reports them. */
    private static <M, S> SimulatedNode<M, S> node(Program<M, S> program, Timeline timeline) {
        var identity = new SimulatedNode.Identity("n0", List.of("n0"), program.arguments());
        return new SimulatedNode.Builder<>(
                        identity, program.payloads(), program.factory(), new RandomStreams(0), (node, failure) -> {})
                .on(timeline, letter -> {});
    }

    @SuppressWarnings("unchecked") // the class implements Service, and M was read from its declaration
    private static <M> ServiceFactory<M, Object> factory(Constructor<?> constructor) {
        boolean takesContext = constructor.getParameterCount() == 1;
        return node -> (Service<M, Object>) make(constructor, takesContext ? Optional.of(node) : Optional.empty());
    }

    private static Object make(Constructor<?> constructor, Optional<NodeContext<?, ?>> node) {
        try {
            return constructor.newInstance(node.stream().toArray());
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            if (e.getCause() instanceof AssertionError failure) {
                throw failure;
            }
            throw new IllegalStateException(
                    "the constructor of " + constructor.getDeclaringClass().getName() + " threw " + e.getCause(), e);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "cannot create " + constructor.getDeclaringClass().getName() + ": " + e, e);
        }
    }
}
