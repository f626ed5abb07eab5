package dev.gyre.stream.testing;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The client of an imaginary system, which docs/reference/connectors/custom.md connects to a job. */
interface RemoteJournal {
    // A shard that is created again has another id. The end is the number of its entries.
    record Page(String shardId, List<String> entries, long end) {}

    // Blocks. Returns nothing if the shard does not exist.
    Optional<Page> read(String shard, long offset, long maxBytes) throws IOException;
}
