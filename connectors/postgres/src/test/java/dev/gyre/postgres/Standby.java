package dev.gyre.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;

/** A copy of a server with its slots, which stands for a standby that has stopped receiving the log, or for a copy of its disk. */
record Standby(TestDatabase database, Path data) {
    /** Copies the server, which crashes and restarts for that. */
    static Standby of(TestDatabase database) throws IOException, InterruptedException {
        var standby = new Standby(
                database,
                Path.of(database.rows("SHOW data_directory").getFirst().getFirst()));
        standby.whileDown("rm -rf \"$0.copy\" && cp -a \"$0\" \"$0.copy\"");
        return standby;
    }

    /** Ends the primary, and starts the copy at its address. */
    void replacePrimary() throws IOException, InterruptedException {
        whileDown("rm -r \"$0\" && mv \"$0.copy\" \"$0\" && touch \"$0/standby.signal\"");
    }

    /** Ends the primary, and starts the copy as if it were the same server after a crash. */
    void restoreDisk() throws IOException, InterruptedException {
        whileDown("rm -r \"$0\" && mv \"$0.copy\" \"$0\"");
    }

    void promote() {
        database.run("SELECT pg_promote()");
    }

    private void whileDown(String script) throws IOException, InterruptedException {
        database.run("CHECKPOINT"); // which shortens the recovery
        database.server().kill();
        assertThat(new ProcessBuilder("sh", "-c", script, data.toString())
                        .start()
                        .waitFor())
                .isZero();
        database.server().restart();
    }
}
