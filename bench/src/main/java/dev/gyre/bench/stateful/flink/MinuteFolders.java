package dev.gyre.bench.stateful.flink;

import dev.gyre.bench.nexmark.Event.Bid;
import dev.gyre.bench.nexmark.queries.Selections;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.apache.flink.streaming.api.functions.sink.filesystem.BucketAssigner;
import org.apache.flink.streaming.api.functions.sink.filesystem.bucketassigners.SimpleVersionedStringSerializer;

/** The folders of q10. A name is formatted only when the minute changes. */
final class MinuteFolders implements BucketAssigner<Bid, String> {
    private static final long serialVersionUID = 1;
    private static final DateTimeFormatter FORMAT =
            DateTimeFormatter.ofPattern(Selections.FOLDERS, Locale.ROOT).withZone(ZoneOffset.UTC);

    private long minute = Long.MIN_VALUE;
    private String name = "";

    @Override
    public String getBucketId(Bid bid, Context context) {
        long bidMinute = TimeUnit.MILLISECONDS.toMinutes(bid.dateTime());
        if (bidMinute != minute) {
            minute = bidMinute;
            name = FORMAT.format(Instant.ofEpochMilli(bid.dateTime()));
        }
        return name;
    }

    @Override
    public SimpleVersionedSerializer<String> getSerializer() {
        return SimpleVersionedStringSerializer.INSTANCE;
    }
}
