package dev.gyre.core.config;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Keeps a node from starting empty next to its own data. A folder's name may contain the quotes, trailing spaces,
 * comment or tilde of the setting from which it was made, while the setting now stands for the name without them.
 */
final class DataFolder {
    private DataFolder() {}

    /**
     * Returns the folder to use.
     *
     * @param folder the folder that the setting names
     * @param literal the setting taken character by character
     * @param node the node's id, or the empty string if it is not known yet
     * @throws IllegalArgumentException if it is unclear which folder holds the node's data
     */
    static String choose(String folder, String literal, String node, Consumer<String> warnings) {
        boolean isUsed = hasData(folder, node);
        if (hasData(literal, node) && !isSame(folder, literal)) {
            if (isUsed) {
                throw new IllegalArgumentException(
                        "both [%s] and [%s] hold data of this node; move away the one that is out of date"
                                .formatted(literal, folder));
            }
            warnings.accept(
                    "data-dir means [%s], but this node's data is in [%s], which stays in use; stop the node and rename that folder"
                            .formatted(folder, literal));
            return literal;
        }
        if (!isUsed) {
            for (var other : lookalikes(folder)) {
                if (hasData(other, node)) {
                    throw new IllegalArgumentException(
                            "data-dir [%s] holds no data of this node, but [%s] does; rename that folder, or move it away to start empty"
                                    .formatted(folder, other));
                }
            }
        }
        return folder;
    }

    /** Returns whether {@code folder} holds files of the node, or of any node if the id is empty. */
    static boolean hasData(String folder, String node) {
        var files = folder.isEmpty() ? null : new File(folder, node).list();
        return files != null && files.length > 0;
    }

    /** Windows ignores trailing spaces in names, and one name may be a link to the other. */
    private static boolean isSame(String folder, String other) {
        try {
            return Files.isSameFile(Path.of(folder), Path.of(other));
        } catch (IOException | InvalidPathException missing) {
            return false;
        }
    }

    /** Returns the folders that the setting may have named before it was normalized. */
    private static List<String> lookalikes(String folder) {
        var names = new ArrayList<>(List.of('"' + folder + '"', "'" + folder + "'"));
        var home = System.getProperty("user.home") + File.separator;
        if (folder.startsWith(home)) {
            names.add("~" + File.separator + folder.substring(home.length()));
        }
        var file = new File(folder).getAbsoluteFile();
        var parent = file.getParentFile();
        var padded = Pattern.compile(Pattern.quote(file.getName()) + "\\s+(#.*)?");
        var siblings = parent == null
                ? null
                : parent.listFiles((in, name) -> padded.matcher(name).matches());
        if (siblings != null) {
            for (var sibling : siblings) {
                names.add(sibling.getPath());
            }
        }
        return names;
    }
}
