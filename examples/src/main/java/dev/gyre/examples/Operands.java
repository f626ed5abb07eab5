package dev.gyre.examples;

import java.util.List;

/** The command line of an example that takes no flags. */
public final class Operands {
    private Operands() {}

    /**
     * Returns from {@code min} to {@code max} operands. Prints {@code usage} and exits for {@code --help}, with code 0,
     * and for any other flag or another number of operands, with code 2.
     */
    public static String[] orExit(String[] args, int min, int max, String usage) {
        if (List.of(args).contains("--help")) {
            System.out.println(usage);
            System.exit(0);
        }
        try {
            var operands = dev.gyre.core.host.Flags.ofCommand(flags -> flags.operands(), args);
            if (operands.size() < min || operands.size() > max) {
                throw new IllegalArgumentException("wrong number of arguments: " + operands.size());
            }
            return operands.toArray(String[]::new);
        } catch (IllegalArgumentException e) {
            System.err.println(usage);
            System.err.println("error: " + e.getMessage());
            System.exit(2);
            throw e;
        }
    }
}
