package dev.gyre.maelstrom.cli;

import dev.gyre.core.search.Program;
import dev.gyre.maelstrom.simulate.Programs;
import java.util.List;

/**
 * The node implementation that a simulation runs: one of the examples, or a user's service class.
 *
 * @param name the name to display
 * @param program creates the service of each node
 */
record ProgramToSimulate(String name, Program<?, ?> program) {
    /**
     * Returns the program that the flags select.
     *
     * @param arguments the node arguments, which follow {@code --}
     * @throws UsageError if the flags select no program, two programs, or one that cannot be loaded
     */
    static ProgramToSimulate of(TestFlags flags, UserNodeClassFlags service, List<String> arguments) {
        service.checkAgainst(flags.namesBinary());
        if (service.isGiven()) {
            return new ProgramToSimulate(service.name(), service.program(arguments));
        }
        try {
            String name = flags.program();
            var program = Programs.named(name, arguments)
                    .orElseThrow(
                            () -> new UsageError(
                                    FlagParsers.unknown("node", name, Programs.names())
                                                    .getMessage()
                                            + ". To simulate your own node, use --service CLASS --class-path PATH instead of --bin"));
            return new ProgramToSimulate(name, program);
        } catch (IllegalArgumentException e) {
            throw new UsageError(String.valueOf(e.getMessage()));
        }
    }
}
