package dev.gyre.flink;

import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.codec.BytesOut;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.flink.core.io.SimpleVersionedSerializer;

/**
 * The assignment of a source's partitions at a checkpoint.
 *
 * @param given the names of the partitions that readers had or had finished
 * @param waiting the partitions that were not yet assigned, or that the source does not select
 * @param hasFirstListing whether the source's first listing had been assigned, so that any other partition is new
 */
record PartitionEnumeratorState(SortedSet<String> given, List<PartitionSplit> waiting, boolean hasFirstListing) {
    /** The state of a new source. */
    static final PartitionEnumeratorState NONE =
            new PartitionEnumeratorState(Collections.emptySortedSet(), List.of(), false);

    /** The serializer of this state. */
    record Serializer(PartitionSplit.Serializer splits) implements SimpleVersionedSerializer<PartitionEnumeratorState> {
        /** Version 1, of stored formats before 10, lacks {@code hasFirstListing}. */
        private static final int VERSION = 2;

        @Override
        public int getVersion() {
            return VERSION;
        }

        @Override
        public byte[] serialize(PartitionEnumeratorState partitions) {
            var out = new BytesOut();
            out.writeVarint(partitions.given.size());
            partitions.given.forEach(out::writeString);
            out.writeVarint(partitions.waiting.size());
            partitions.waiting.forEach(split -> out.writeBytes(splits.serialize(split)));
            out.writeVarint(partitions.hasFirstListing ? 1 : 0);
            return out.toBytes();
        }

        @Override
        public PartitionEnumeratorState deserialize(int version, byte[] bytes) throws IOException {
            if (version > VERSION) {
                throw new IOException("the checkpoint has the partitions of a source in the unknown format " + version);
            }
            var in = new BytesIn(bytes, "the partitions of a source");
            var given = new TreeSet<String>();
            for (int i = in.readCount(1); i > 0; i--) {
                given.add(in.readString());
            }
            var waiting = new ArrayList<PartitionSplit>();
            for (int i = in.readCount(1); i > 0; i--) {
                waiting.add(splits.deserialize(splits.getVersion(), in.readBytes()));
            }
            boolean hasFirstListing = version == 1 ? !given.isEmpty() || !waiting.isEmpty() : in.readVarint() != 0;
            in.end();
            return new PartitionEnumeratorState(given, waiting, hasFirstListing);
        }
    }
}
