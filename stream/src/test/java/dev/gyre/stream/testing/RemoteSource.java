package dev.gyre.stream.testing;

import dev.gyre.stream.api.Source;
import dev.gyre.stream.connector.ReadAhead;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The example of docs/reference/connectors/custom.md: a source of the numbers in a {@link RemoteJournal}. */
record RemoteSource(RemoteJournal journal, List<String> shards, ReadAhead readAhead) implements Source<Long> {
    @Override
    public List<String> partitions() {
        return shards;
    }

    @Override
    public boolean selectsPartition(String shard) {
        return shards.contains(shard);
    }

    @Override
    public Map<String, String> snapshotIdentity() {
        return Map.of("connector", "journal");
    }

    @Override
    public Partition<Long> open(String shard, Optional<Object> position) {
        var idAndOffset = (List<?>) position.orElse(List.of("", 0L));
        return new ShardReader(this, shard, (String) idAndOffset.get(0), (Long) idAndOffset.get(1));
    }
}
