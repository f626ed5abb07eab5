package dev.gyre.maelstrom.cli;

import dev.gyre.maelstrom.simulate.Program;
import dev.gyre.maelstrom.simulate.Programs;
import java.util.List;

/**
 * The nodes of a simulation: those of this project, or a service of the user.
 *
 * @param name their name for people
 * @param program their service
 */
record ProgramToSimulate(String name, Program<?, ?> program) {
    /**
     * What the flags name.
     *
     * @param arguments what follows {@code --}
     * @throws UsageError when they name nothing, too much, or what cannot be run
     */
    static ProgramToSimulate of(TestFlags flags, UserNodeClassFlags service, List<String> arguments) {
        if (service.isGiven()) {
            if (flags.namesBinary()) {
                throw new UsageError("--bin and --service both say what nodes run; leave one of them out");
            }
            return new ProgramToSimulate(service.name(), service.program(arguments));
        }
        service.rejectClassPathAlone();
        try {
            String name = flags.program();
            var program = Programs.named(name, arguments)
                    .orElseThrow(() -> FlagParsers.unknown("node", name, Programs.names()));
            return new ProgramToSimulate(name, program);
        } catch (IllegalArgumentException e) {
            throw new UsageError(String.valueOf(e.getMessage()));
        }
    }
}
