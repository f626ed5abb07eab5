package dev.gyre.maelstrom.cli;

import dev.gyre.core.config.CommandLine;
import dev.gyre.core.config.Help;
import dev.gyre.core.host.Node;
import dev.gyre.core.search.Program;
import dev.gyre.maelstrom.simulate.UserService;
import java.util.List;

/** The main class of the node processes that {@code maelstrom test --service} starts. */
final class ServiceMain {
    private ServiceMain() {}

    /** Runs the service class that the first argument names, and passes it the other arguments. */
    public static void main(String[] arguments) throws ClassNotFoundException {
        System.setOut(System.err); // a static initializer may print before the node takes over stdout
        run(UserService.load(arguments[0], ClassLoader.getSystemClassLoader(), List.of()), nodeArguments(arguments));
    }

    private static <M, S> void run(Program<M, S> program, String[] arguments) {
        Node.run(program.payloads(), program.factory(), arguments);
    }

    /** Returns the arguments after the class name. The service cannot declare its flags here, so they are moved behind {@code --}. */
    static String[] nodeArguments(String[] arguments) {
        try {
            return new CommandLine(List.of(arguments).subList(1, arguments.length))
                    .separated()
                    .toArray(String[]::new);
        } catch (IllegalArgumentException e) {
            throw Help.exit(e);
        }
    }
}
