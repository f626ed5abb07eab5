package dev.gyre.maelstrom.cli;

import dev.gyre.maelstrom.simulate.UserApplication;

/** The main class of the node processes that {@code maelstrom test --application} starts. */
final class ApplicationMain {
    private ApplicationMain() {}

    /** Runs a node of the application whose class the first argument names, and passes it the other arguments. */
    public static void main(String[] arguments) throws ClassNotFoundException {
        UserApplication.load(arguments[0], ClassLoader.getSystemClassLoader())
                .run(ServiceMain.nodeArguments(arguments));
    }
}
