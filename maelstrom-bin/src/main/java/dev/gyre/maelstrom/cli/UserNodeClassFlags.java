package dev.gyre.maelstrom.cli;

import dev.gyre.core.host.Application;
import dev.gyre.core.host.ServiceRole;
import dev.gyre.core.search.Program;
import dev.gyre.core.simulation.Invariants;
import dev.gyre.maelstrom.simulate.UserApplication;
import dev.gyre.maelstrom.simulate.UserService;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags that select a user's service class as the node, or an application as the nodes. */
final class UserNodeClassFlags {
    static final String CLASS_PATH = UserClassPath.FLAG;

    @Option(
            names = "--service",
            paramLabel = "CLASS",
            description = "The class to run instead of --bin. It must implement dev.gyre.core.Service and have"
                    + " a public constructor that takes a NodeContext or no parameters.")
    private @Nullable String service;

    @Option(
            names = "--application",
            paramLabel = "CLASS",
            description =
                    "The class of a system of several roles to run instead of --bin. It must have one static field of the"
                            + " type dev.gyre.core.host.Application, which determines the nodes.")
    private @Nullable String applicationClass;

    @Option(
            names = "--role",
            paramLabel = "NAME",
            description = "The role of the --application that the clients call. Default: its first.")
    private @Nullable String roleName;

    @Option(
            names = CLASS_PATH,
            paramLabel = "PATH",
            description =
                    "Class path for --service and --application: jars and class folders, separated as in java -cp. Quote a wildcard, as in"
                            + " 'target/classes:target/lib/*'. You need not list Gyre's own jars.")
    private List<String> classPath = new ArrayList<>();

    private @Nullable ClassLoader loader;

    /** Is set before the threads of a sweep start. */
    private @Nullable Application application;

    /** Returns whether {@code --service} or {@code --application} was given. */
    boolean isGiven() {
        return service != null || isApplication();
    }

    boolean isApplication() {
        return applicationClass != null;
    }

    /** Returns the flag that names the class. */
    String flag() {
        return isApplication() ? "--application" : "--service";
    }

    /** Returns the name of the class. */
    String name() {
        return String.valueOf(isApplication() ? applicationClass : service);
    }

    /**
     * Returns the application, if one was named.
     *
     * @throws UsageError if it cannot be loaded
     */
    Optional<Application> application() {
        if (isApplication() && application == null) {
            application = load(() -> UserApplication.load(name(), loader()));
        }
        return Optional.ofNullable(application);
    }

    /** Returns the role that the clients call, if an application was named. */
    Optional<ServiceRole<?, ?>> role() {
        return application().map(Application::roles).map(this::select);
    }

    private ServiceRole<?, ?> select(List<ServiceRole<?, ?>> roles) {
        var names = roles.stream().map(ServiceRole::name).toList();
        var name = Objects.requireNonNullElse(roleName, names.getFirst());
        if (!names.contains(name)) {
            throw FlagParsers.unknown("role", name, names);
        }
        return roles.get(names.indexOf(name));
    }

    /** Returns the arguments that select the same service in another command. */
    List<String> arguments() {
        var arguments = new ArrayList<>(List.of(flag(), name()));
        classPath.forEach(path -> arguments.addAll(List.of(CLASS_PATH, path)));
        return arguments;
    }

    /**
     * Returns the class path, with its wildcards expanded.
     *
     * @throws UsageError if a jar or folder does not exist
     */
    UserClassPath classPath() {
        return UserClassPath.of(classPath);
    }

    /**
     * Loads the service that the clients call.
     *
     * @param arguments the arguments for each node
     * @throws UsageError if the class cannot be found or used
     */
    Program<?, ?> program(List<String> arguments) {
        var role = role();
        return role.isPresent()
                ? Program.of(role.get(), arguments)
                : load(() -> UserService.load(name(), loader(), arguments));
    }

    private interface Loading<T> {
        T load() throws ClassNotFoundException;
    }

    /**
     * Loads the user's class. Its loader becomes the context class loader of the calling thread, and so of the threads
     * that this one starts, because libraries look there for resources, drivers and plug-ins.
     */
    private <T> T load(Loading<T> loading) {
        var places = classPath().places();
        Thread.currentThread().setContextClassLoader(loader());
        try {
            return loading.load();
        } catch (ClassNotFoundException e) {
            String where = places.isEmpty()
                    ? "the workbench's class path only"
                    : String.join(", ", places.stream().map(Path::toString).toList())
                            + " and the workbench's class path";
            throw new UsageError(flag() + " " + name() + ": there is no such class; searched " + where
                    + ". Use the fully qualified name, such as com.example.MyNode, and give its location"
                    + " with " + CLASS_PATH);
        } catch (IllegalArgumentException e) {
            throw new UsageError(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Loads the invariants that the named classes declare for the service.
     *
     * @throws UsageError if a class cannot be found or declares none for the service
     */
    List<Invariants<?>> invariants(List<String> classNames) {
        var all = new ArrayList<Invariants<?>>();
        for (var className : classNames) {
            if (!isGiven()) {
                throw new UsageError("--invariants requires --service or --application, which name the class to check");
            }
            try {
                all.add(UserService.invariants(className, Optional.ofNullable(service), loader()));
            } catch (ClassNotFoundException | LinkageError e) {
                throw new UsageError("--invariants " + className + " cannot be loaded: " + e
                        + ". Use the fully qualified name, and give its location with " + CLASS_PATH);
            } catch (IllegalArgumentException e) {
                throw new UsageError("--invariants " + className + ": " + e.getMessage());
            }
        }
        return all;
    }

    /** Returns the loader of the user's classes. It is never closed, because nodes may load classes at any time. */
    private ClassLoader loader() {
        if (loader == null) {
            loader = classPath().loader();
        }
        return loader;
    }

    /** Throws a {@link UsageError} if these flags conflict with {@code --bin}, or a class path has no class. */
    void checkAgainst(boolean hasBin) {
        if (service != null && isApplication()) {
            throw new UsageError("--service and --application both select the node to run; specify only one of them");
        }
        if (roleName != null && !isApplication()) {
            throw new UsageError("--role requires --application, which names the class that describes the roles");
        }
        if (isGiven() && hasBin) {
            throw new UsageError("--bin and " + flag() + " both select the node to run; specify only one of them");
        }
        if (!isGiven() && !classPath.isEmpty()) {
            throw new UsageError(CLASS_PATH
                    + " requires --service or --application, which name the class to run; --bin takes no class path");
        }
    }
}
