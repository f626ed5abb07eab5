package dev.gyre.stream.node;

import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.ProgramDescription;
import dev.gyre.stream.control.ProgramVerdict;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One of the programs that the live nodes of a cluster have. There are several during a rolling upgrade.
 *
 * @param fingerprint a hash of the program's graph, parameters, types and version
 * @param version the value of {@code --job-version}; null if there is none
 * @param nodes the live nodes that have the program
 * @param state {@code current} for the job's program. Any other is {@code checking} until it has been compared with the
 *     last snapshot, and then {@code accepted} or {@code refused}
 * @param reason why the program is refused; null otherwise
 */
public record ProgramStatus(
        String fingerprint,
        @Nullable String version,
        List<String> nodes,
        String state,
        @Nullable String reason) {
    static final String CURRENT = "current";
    static final String CHECKING = "checking";
    static final String ACCEPTED = "accepted";
    static final String REFUSED = "refused";

    /** Returns the programs of the live workers that have a number in {@code state}. */
    static List<ProgramStatus> all(ControlState state) {
        var workers = new LinkedHashMap<ProgramDescription, List<Integer>>();
        for (int worker : state.alive()) {
            state.programOf(worker)
                    .filter(program -> worker < state.nodes().size())
                    .ifPresent(program -> workers.computeIfAbsent(program, absent -> new ArrayList<>())
                            .add(worker));
        }
        var all = new ArrayList<ProgramStatus>();
        workers.forEach((program, own) -> all.add(new ProgramStatus(
                program.fingerprint(),
                ProgramFacts.version(program).orElse(null),
                own.stream().map(state.nodes()::get).toList(),
                stateOf(own.getFirst(), state),
                state.verdict(own.getFirst()).flatMap(ProgramVerdict::refusal).orElse(null))));
        return all;
    }

    /** Returns the {@link #state} of the program of a live worker. */
    static String stateOf(int worker, ControlState state) {
        var verdict = state.verdict(worker);
        if (verdict.flatMap(ProgramVerdict::refusal).isPresent()) {
            return REFUSED;
        }
        if (state.hasCurrentProgram(worker)) {
            return CURRENT;
        }
        boolean fits = verdict.isPresent() || state.lastCommitted().isEmpty() || state.hasSnapshotProgram(worker);
        return fits ? ACCEPTED : CHECKING;
    }
}
