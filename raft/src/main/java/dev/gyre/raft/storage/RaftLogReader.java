package dev.gyre.raft.storage;

import dev.gyre.core.Storage;
import dev.gyre.core.StorageException;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Reads the log of a Raft group for a person, and changes nothing: {@link #read} tells what the files hold, damaged or not, and {@link
 * #refusal} whether a node would start from them. What a crash took from them, and the journal of the node still has, counts as there. A node may run on them meanwhile; use {@link FolderFiles} then. Values of entries stay
 * bytes. Not for more than one thread.
 */
public final class RaftLogReader {
    /** Takes bytes for values, as many as there are: a log checks the limit of its codec only when it writes. */
    private static final EntryCodec<byte[]> BYTES = EntryCodec.bytes();

    private static final Pattern FILE = Pattern.compile("(?:(.+)\\.)?(log|snapshot|incoming)-[0-9a-f-]+");

    private final Storage files;
    private final String prefix;

    /**
     * A reader of one group.
     *
     * @param storage where the files of the node are
     * @param group its files have this name and a dot before their own; empty for files without
     */
    public RaftLogReader(Storage storage, String group) {
        prefix = group.isEmpty() ? "" : group + ".";
        files = new ReadOnlyGroupFiles(RecoveredStorageView.of(storage), prefix);
    }

    /** The groups of which there are logs, in order; an empty name is that of files without a group. */
    public static List<String> groups(Storage storage) {
        var groups = new TreeSet<String>();
        for (var name : RecoveredStorageView.of(storage).list()) {
            var file = FILE.matcher(name);
            if (file.matches() && file.group(2).equals("log")) {
                var group = file.group(1);
                groups.add(group == null ? "" : group);
            }
        }
        return List.copyOf(groups);
    }

    /** The node that the first sound segment belongs to; empty if there is none. */
    public Optional<String> owner() {
        List<String> owners = new ArrayList<>();
        read(finding -> {
            if (finding instanceof Finding.Segment segment) {
                segment.owner().ifPresent(owners::add);
            }
        });
        return owners.stream().findFirst();
    }

    /**
     * Tells what is in the files: segments in order, each followed by what is in it, and then the contents of snapshots.
     *
     * @throws StorageException when a file cannot be read at all
     */
    public void read(Consumer<? super Finding> finder) {
        new SegmentScanner(files, new Teller(finder)).run();
        for (var name : files.list()) {
            if (!SegmentScanner.isSegment(name) && FILE.matcher(name).matches() && !name.contains(".")) {
                try (var file = files.open(name)) {
                    finder.accept(new Finding.Content(prefix + name, file.size()));
                }
            }
        }
    }

    /**
     * What a node that starts says of these files: it goes through all that a node does, except that it knows no values. Takes the memory
     * that the entries take.
     *
     * @return why a node would refuse them, with file and offset; empty if it would start, after it has cut off what is torn
     */
    public Optional<String> refusal() {
        try {
            recovered();
            return Optional.empty();
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.CORRUPT) {
                throw e;
            }
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Where the log ends.
     *
     * @throws StorageException when a node would refuse the files
     */
    public Position last() {
        return recovered().mark().last();
    }

    /**
     * Which group of its name the log is of, as nodes name it in their own logs; empty if it is older than such names.
     *
     * @throws StorageException when a node would refuse the files
     */
    public Optional<String> identity() {
        long number = recovered().mark().identity().number();
        return number == 0 ? Optional.empty() : Optional.of(Long.toHexString(number));
    }

    /**
     * What a node that starts from these files would repair.
     *
     * @param damages what is damaged or missing, each with its file and offset; not all of it need be in use
     * @param lack which entries were synced, and are to be taken from the others; empty if none
     */
    public record Repair(List<String> damages, Optional<String> lack) {}

    /**
     * Says what a node would repair.
     *
     * @throws StorageException when it would refuse the files
     */
    public Repair repair() {
        var found = recovered();
        var end = found.lacksUpTo();
        var lack = "entries behind " + found.mark().lastIndex() + " up to " + end;
        return new Repair(found.damages(), end.index() == 0 ? Optional.empty() : Optional.of(lack));
    }

    private LogRecovery<byte[]> recovered() {
        // with no sound header any name will do, for no owner is compared
        var settings =
                RaftLogSettings.of(owner().filter(name -> !name.isEmpty()).orElse("?"), Membership.NONE);
        var recovery = new LogRecovery<>(files, settings, BYTES);
        recovery.run();
        return recovery;
    }

    /** Tells what a walk comes by. */
    private final class Teller implements SegmentScanner.Visitor {
        private final Consumer<? super Finding> finder;
        private boolean isFirst = true;

        Teller(Consumer<? super Finding> finder) {
            this.finder = finder;
        }

        private String name(long first) {
            return prefix + SegmentScanner.nameOf(first);
        }

        @Override
        public void gap(long sequence, long first) {
            if (!isFirst) {
                finder.accept(new Finding.Gap(name(first), sequence, first));
            }
        }

        @Override
        public void segment(long first, int sizeBytes, Optional<SegmentHeader> header) {
            isFirst = false;
            finder.accept(new Finding.Segment(name(first), sizeBytes, header.map(SegmentHeader::owner)));
        }

        @Override
        public void batch(long first, int offset, Frame frame) {
            List<LogRecord<byte[]>> records = new ArrayList<>();
            var payload = frame.payload().duplicate();
            while (payload.hasRemaining()) {
                if (LogRecords.identity(payload).isEmpty()
                        && LogRecords.roster(payload).isEmpty()) {
                    records.add(LogRecords.next(payload, BYTES));
                }
            }
            finder.accept(new Finding.Batch(
                    name(first), offset, frame.sequence(), frame.payload().limit(), List.copyOf(records)));
        }

        @Override
        public void brokenBatch(long first, int offset, long batch, int payloadBytes) {
            finder.accept(new Finding.BrokenBatch(name(first), offset, batch, payloadBytes));
        }

        @Override
        public void damage(long first, int offset, String what) {
            finder.accept(new Finding.Damage(name(first), offset, what));
        }

        @Override
        public void unreadable(long first, int offset, String what) {
            damage(first, offset, what);
        }

        @Override
        public void torn(long first, int offset, int sizeBytes) {
            finder.accept(new Finding.Torn(name(first), offset, sizeBytes));
        }
    }
}
