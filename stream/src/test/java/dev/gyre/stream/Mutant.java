package dev.gyre.stream;

import java.util.Arrays;
import java.util.List;

/**
 * A planted bug.
 *
 * @param seed a seed with which the simulation is known to detect the bug. For a new mutant, write 1; its test then
 *     searches, and prints the seed to record
 * @param name a description of the bug
 * @param file the path of the source file below the package, without the extension
 * @param code the code to replace, which must occur exactly once
 * @param bug the replacement
 */
public record Mutant(long seed, String name, String file, String code, String bug) {
    /**
     * Parses a table with one mutant in each line: {@code seed ¦ file ¦ code ¦ bug}. The bug may be empty. Backquotes
     * around a cell preserve its leading spaces.
     */
    public static List<Mutant> table(String rows) {
        return rows.lines().map(Mutant::parse).toList();
    }

    private static Mutant parse(String row) {
        var cells = Arrays.stream(row.split("¦", -1))
                .map(cell -> cell.strip().replace("`", ""))
                .toList();
        if (cells.size() != 4) {
            throw new IllegalArgumentException(
                    "a mutant needs four cells, but this row has " + cells.size() + ": " + row);
        }
        var file = cells.get(1);
        var code = cells.get(2);
        var bug = cells.get(3);
        var name = file + ": " + code.strip() + (bug.isEmpty() ? " is removed" : " becomes " + bug);
        return new Mutant(Long.parseLong(cells.get(0)), name, file, code, bug);
    }
}
