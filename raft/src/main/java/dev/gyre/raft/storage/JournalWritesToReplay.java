package dev.gyre.raft.storage;

import dev.gyre.core.Storage;
import dev.gyre.core.StorageFile;
import dev.gyre.raft.storage.JournalOnlyWrites.Extent;
import dev.gyre.raft.storage.JournalOnlyWrites.Source;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/** What the journal of an earlier life has for each file. Reading it changes nothing. */
final class JournalWritesToReplay {
    private final Storage files;
    private final TreeMap<String, JournalOnlyWrites> writes = new TreeMap<>();
    private final Set<String> created = new HashSet<>();
    private final List<String> damages = new ArrayList<>();
    /** The first frame and the volume of each gap that no later frame has shown to be damage yet. */
    private final TreeMap<Long, String> gaps = new TreeMap<>();

    /** The last frame that was read, or is missing. */
    private long sequence;

    /**
     * Reads all volumes.
     *
     * @param sources reads from a volume later, by its name
     */
    JournalWritesToReplay(Storage files, Function<String, Source> sources) {
        this.files = files;
        JournalFile.list(files).forEach(volume -> read(volume, sources.apply(volume)));
        var present = files.list();
        // Any other was deleted since, or its name was never synced, and then nobody was told of what it held.
        writes.keySet().removeIf(name -> !created.contains(name) && Collections.binarySearch(present, name) < 0);
    }

    long sequence() {
        return sequence;
    }

    List<String> damages() {
        return damages;
    }

    /** The files that it has something for, in order. Some may not be on the disk. */
    Set<String> names() {
        return writes.keySet();
    }

    /** Gives a file what the journal has for it; once. */
    void putBack(String name, StorageFile file) {
        var pending = writes.getOrDefault(name, new JournalOnlyWrites());
        if (name.endsWith(DurabilityPledgeFile.NAME)) {
            pending.removeIf(pledge -> !isLater(pledge, file));
        }
        pending.moveTo(file);
    }

    /** Pledges take each other's place: one that is there already may come from a later part of the journal, which is gone. */
    private static boolean isLater(Extent write, StorageFile file) {
        var pledge = ByteBuffer.allocate(write.length());
        write.readInto(pledge);
        var slot = ReadAndSyncHelpers.read(file, write.position(), DurabilityPledgeFile.SLOT_BYTES);
        return DurabilityPledgeFile.read(pledge.flip()).number()
                > DurabilityPledgeFile.read(slot).number();
    }

    private void read(String volume, Source source) {
        sequence = Math.max(sequence, JournalFile.firstOf(volume) - 1);
        var bytes = ReadAndSyncHelpers.readAll(files, volume);
        int end = 0;
        int at = 0;
        while (at < bytes.limit()) {
            int skipped = at - end;
            var sound = Frame.at(bytes, at);
            var found = sound.isEmpty() && skipped == 0 ? Frame.corrected(bytes, at, sequence + 1) : sound;
            if (found.isPresent() && isNext(found.get(), skipped)) {
                int payloadOffset = at + Frame.HEADER_BYTES;
                add(found.get(), volume, sound.isPresent() ? source : inMemory(found.get(), payloadOffset));
                end = found.get().end();
                at = end;
            } else {
                at = Frame.nextBehind(bytes, at, sequence + 1).orElse(bytes.limit());
            }
        }
    }

    /**
     * Whether a frame follows the last one, with no more missing between them than fit there. A volume that is written on again ends in what it had before: older frames, and values of users that may look
     * like frames. Those cannot have such a number, since the first one is drawn by chance.
     */
    private boolean isNext(Frame frame, int skippedBytes) {
        return JournalFrame.isOne(frame)
                && frame.sequence() > sequence
                && frame.sequence() - sequence - 1 <= skippedBytes / JournalFrame.EMPTY_BYTES;
    }

    /** For a frame that was put right: the volume still has the wrong bit. */
    private static Source inMemory(Frame frame, int payloadOffset) {
        return (offset, into) -> into.put(frame.payload().slice((int) offset - payloadOffset, into.remaining()));
    }

    private void add(Frame frame, String volume, Source source) {
        long missing = sequence + 1;
        int payloadOffset = frame.end() - frame.payload().limit();
        long synced = JournalFrame.read(frame, volume, new JournalFrame.Visitor() {
            @Override
            public void created(String name) {
                writes.remove(name);
                created.add(name);
            }

            @Override
            public void written(String name, long position, int offset, int length) {
                writes.computeIfAbsent(name, absent -> new JournalOnlyWrites())
                        .add(new Extent(position, length, frame.sequence(), source, (long) payloadOffset + offset));
            }

            @Override
            public void deleted(String name) {
                writes.remove(name);
                created.remove(name);
            }
        });
        if (frame.sequence() > missing) {
            gaps.put(missing, volume);
        }
        // Of frames that one sync was to cover any may be missing.
        var vouched = gaps.headMap(synced, true);
        vouched.forEach((lost, where) -> damages.add("file " + files.describe(where) + ": frame " + lost
                + " of the journal is damaged or gone. Logs that lack what it had say so"));
        vouched.clear();
        sequence = frame.sequence();
    }
}
