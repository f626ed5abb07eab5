package dev.gyre.testsupport;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** DuckDB, as an independent reader and writer of Parquet files. */
public final class DuckDb {
    private DuckDb() {}

    /** Runs statements in an empty database, and returns the rows of their results with {@code |} between the values. */
    public static List<String> run(String sql) throws IOException, InterruptedException {
        var process = new ProcessBuilder(
                        Program.DUCKDB.path().toString(),
                        "-bail",
                        "-list",
                        "-noheader",
                        "-c",
                        "SET autoinstall_known_extensions = false; SET TimeZone = 'UTC'; " + sql)
                .redirectErrorStream(true)
                .start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException("DuckDB has failed: " + output);
        }
        return output.lines().toList();
    }
}
