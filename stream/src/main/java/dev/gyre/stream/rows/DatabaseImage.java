package dev.gyre.stream.rows;

import dev.gyre.core.Storage;
import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.codec.BytesOut;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A checkpoint of a worker's database, as the worker's part of a snapshot describes it.
 *
 * <p>The checkpoint is taken some time after the barrier, while records keep flowing. For each row that has been overwritten
 * since its key group was written, it has a row in the <em>undo range</em>. The key of that is the number of the undo range
 * followed by the row's own key, and its value is 1 followed by the former value, or 0 if there was no such row.
 *
 * @param id tells this image from the others of its snapshot
 * @param files the large files, which never change and are objects of their own
 * @param smallFiles by name, the content of the files in which RocksDB lists the others
 * @param lastRange the highest range that has ever been used
 */
public record DatabaseImage(
        int id,
        List<StoredFile> files,
        SortedMap<String, byte[]> smallFiles,
        long undoRange,
        long lastRange,
        Outlines outlines) {
    /** The ending of the name of a file with sorted rows, and of its object. */
    public static final String TABLE_SUFFIX = ".sst";

    /** The ending of the name of a file with large values, and of its object. */
    public static final String BLOB_SUFFIX = ".blob";

    /**
     * A large file.
     *
     * @param name its name in the database: a number and a suffix
     * @param object its name in the snapshot store
     */
    public record StoredFile(String name, String object, long size) {}

    /** Returns whether this is the name of a large file, or of the object of one. */
    public static boolean isLargeFile(String name) {
        return name.endsWith(TABLE_SUFFIX) || name.endsWith(BLOB_SUFFIX);
    }

    /** Returns a copy whose large files are other objects. */
    public DatabaseImage withFiles(List<StoredFile> stored) {
        return new DatabaseImage(id, stored, smallFiles, undoRange, lastRange, outlines);
    }

    /** Returns the stored form. */
    public byte[] toBytes() {
        var out = new BytesOut();
        out.writeVarint(id);
        out.writeVarint(files.size());
        for (var file : files) {
            out.writeString(file.name);
            out.writeString(file.object);
            out.writeVarint(file.size);
        }
        out.writeVarint(smallFiles.size());
        smallFiles.forEach((name, content) -> {
            out.writeString(name);
            out.writeBytes(content);
        });
        out.writeVarint(undoRange);
        out.writeVarint(lastRange);
        outlines.write(out);
        return out.toBytes();
    }

    /**
     * Reads the stored form.
     *
     * @throws dev.gyre.stream.codec.CodecException if the bytes are not an image
     */
    public static DatabaseImage read(BytesIn in) {
        int id = in.readVarint(0, Integer.MAX_VALUE, "an id");
        var files = new ArrayList<StoredFile>();
        for (int left = in.readCount(1); left > 0; left--) {
            files.add(new StoredFile(readName(in), readName(in), in.readVarint()));
        }
        var smallFiles = new TreeMap<String, byte[]>();
        for (int left = in.readCount(1); left > 0; left--) {
            smallFiles.put(readName(in), in.readBytes());
        }
        var image = new DatabaseImage(id, files, smallFiles, in.readVarint(), in.readVarint(), Outlines.read(in));
        in.end();
        return image;
    }

    /** Reads a name that cannot lead out of a directory. */
    private static String readName(BytesIn in) {
        var name = in.readString();
        if (!name.matches(Storage.NAME_PATTERN)) {
            throw in.malformed("a file has an invalid name");
        }
        return name;
    }
}
