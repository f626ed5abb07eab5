package dev.gyre.stream.files;

import dev.gyre.stream.api.PermanentFailure;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Detects the tables of Delta Lake, Iceberg, Hudi and Spark's streaming sink. Only a table's metadata says which of its files are current, so the
 * files together have rows that were deleted, replaced or never committed.
 */
final class TableFormats {
    /** Anything in a folder of metadata, which is at the root of its table. */
    private static final Pattern IN_FOLDER =
            Pattern.compile("(|.*?/)(_delta_log|\\.hoodie|_spark_metadata)/.*", Pattern.DOTALL);

    /** A metadata file of an Iceberg table, in the forms {@code v1.metadata.json} and {@code 00001-UUID.metadata.json}. */
    private static final Pattern ICEBERG =
            Pattern.compile("(|.*/)metadata/(v\\d+|\\d+-[^/]+)(\\.gz)?\\.metadata\\.json(\\.gz)?", Pattern.DOTALL);

    private static final String ICEBERG_FOLDER = "metadata/";

    private static final String DANGER =
            " table, whose files may hold rows that were deleted, replaced or never committed.";

    private TableFormats() {}

    /** Throws a {@link PermanentFailure} if a source's location is a table, or if the source selects files of a table below it. */
    static void refuse(StoreInput<?> input, SortedMap<String, FileStore.Entry> listed) {
        var formats = new TreeMap<String, String>();
        listed.keySet().forEach(name -> detect(name, formats));
        if (listed.containsKey(ICEBERG_FOLDER)) {
            input.store().list(ICEBERG_FOLDER, false).forEach(file -> detect(file.name(), formats));
        }
        formats.forEach((root, format) -> {
            if (root.isEmpty()
                    || listed.tailMap(root).keySet().stream()
                            .takeWhile(name -> name.startsWith(root))
                            .anyMatch(input::selects)) {
                throw new PermanentFailure(
                        (input.store().place() + "/" + root).replaceFirst("/$", ""),
                        "is " + format
                                + DANGER + " Export the table to plain files, "
                                + (root.isEmpty() ? "" : "leave it out with excluding(…), ")
                                + "or read its files as they are with rawTableFiles()");
            }
        });
    }

    /** Returns the warning about a folder that a source does not enter, if it has the name of a table's metadata. */
    static Optional<String> warningAbout(String folder) {
        var formats = new TreeMap<String, String>();
        detect(folder + "/", formats);
        return Optional.ofNullable(formats.get(""))
                .map(format -> "it is the metadata of " + format + DANGER
                        + " Export the table to plain files, or accept such rows with excluding(\"" + folder + "\")");
    }

    /** Adds the format of the table to whose metadata an entry belongs, under the table's root. */
    private static void detect(String name, SortedMap<String, String> formats) {
        var inFolder = IN_FOLDER.matcher(name);
        var iceberg = ICEBERG.matcher(name);
        if (inFolder.matches()) {
            formats.put(
                    inFolder.group(1),
                    switch (inFolder.group(2)) {
                        case "_delta_log" -> "a Delta Lake";
                        case ".hoodie" -> "a Hudi";
                        default -> "a Spark streaming";
                    });
        } else if (iceberg.matches()) {
            formats.putIfAbsent(iceberg.group(1), "an Iceberg");
        }
    }
}
