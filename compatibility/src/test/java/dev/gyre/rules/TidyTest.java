package dev.gyre.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Checks that sources have no loose ends and that every package is documented. */
@Execution(ExecutionMode.CONCURRENT)
class TidyTest {
    /** Assembled so that this file does not break its own rule. */
    private static final Pattern LOOSE_END = Pattern.compile("TO" + "DO|FIX" + "ME|XX" + "X");

    /** Not anchored, because inside a comment such a marker compiles, and the formatter indents it. */
    private static final Pattern CONFLICT_MARKER = Pattern.compile("<{7}|>{7} \\w");

    private static final Pattern CATCHES_ALL = Pattern.compile("catch \\((final )?Throwable\\b");

    @Test
    void filesLeaveNoLooseEnds() throws IOException {
        List<String> faults = new ArrayList<>();
        for (var file : Project.sources()) {
            var lines = Files.readAllLines(file);
            for (int i = 0; i < lines.size(); i++) {
                if (LOOSE_END.matcher(lines.get(i)).find()
                        || CONFLICT_MARKER.matcher(lines.get(i)).find()
                        || CATCHES_ALL.matcher(lines.get(i)).find()) {
                    faults.add(Project.name(file) + ":" + (i + 1) + ": "
                            + lines.get(i).strip());
                }
            }
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void everyPackageSaysWhatItIsFor() throws IOException {
        var faults = Project.sources().stream()
                .filter(file -> file.toString().contains("/src/main/java/"))
                .map(Path::getParent)
                .distinct()
                .filter(folder -> !folder.endsWith("java") && !Files.exists(folder.resolve("package-info.java")))
                .map(Project::name)
                .toList();
        assertThat(faults).isEmpty();
    }
}
