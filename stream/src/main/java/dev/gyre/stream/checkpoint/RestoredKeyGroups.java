package dev.gyre.stream.checkpoint;

import dev.gyre.stream.api.OperatorFailure;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.codec.CodecException;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.exchange.KeyHash;
import dev.gyre.stream.operator.KeyedStateOperator;
import dev.gyre.stream.rows.GroupExport;
import dev.gyre.stream.snapshot.Section;
import dev.gyre.stream.state.GroupState;
import dev.gyre.stream.state.ObservedTypes;
import dev.gyre.stream.state.StateTypeSignature;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The key groups that one worker has read from a snapshot. They stay serialized until they are loaded into their
 * operators, which is done in portions.
 *
 * <p><b>Re-keying.</b> The hash of a key changes if a record in it gains a component, and its group also changes with the
 * number of groups. A worker's keys may then be in any stored group, so every worker reads all groups of the operator
 * and keeps the entries that are its own. Workers need not coordinate for this, because they decide by the same
 * {@link StateTypeSignature}. The snapshot is left as it is, and the next one is written in full.
 *
 * <p>The signature of an older snapshot does not show whether hashes have changed. All groups are then scanned first, and
 * re-keyed only if some key is in the wrong group.
 */
final class RestoredKeyGroups {
    /** The size of the portions of a group that had to be prepared as a whole. */
    private static final int PORTION_BYTES = 64 << 10;

    /** The bytes that a step of that preparation counts as. */
    private static final int PREPARATION_BYTES = 1 << 10;

    private final Types types;
    private final RestoredLocations locations;
    private final Function<String, Map<String, Object>> facts;
    /** By operator, the groups that have yet to be loaded. */
    private final TreeMap<String, StoredGroups> sections = new TreeMap<>();

    private final TreeMap<String, Mode> modes = new TreeMap<>();
    private final TreeMap<String, Long> movedKeys = new TreeMap<>();
    private final ArrayDeque<Loader> loaders = new ArrayDeque<>();
    /** The operators that check their types against those of the snapshot. */
    private final List<KeyedStateOperator<?>> expecting = new ArrayList<>();

    private boolean isFromEarlierRun;
    private boolean rekeysAll;
    private LongSupplier rewriter = () -> 0;
    private Consumer<Section> beforeGroup = section -> {};
    private long loadedBytes;
    private boolean awaitsStore;
    private Optional<RuntimeException> readFailure = Optional.empty();

    /** The treatment of an operator's stored groups. */
    private enum Mode {
        /** The worker's own groups are loaded as they are. */
        LOAD,
        /** All groups are searched for a key that belongs to another group. */
        SCAN,
        /** The entries of all groups are distributed by their current hashes. */
        REKEY
    }

    RestoredKeyGroups(Types types, RestoredLocations locations, Function<String, Map<String, Object>> facts) {
        this.types = types;
        this.locations = locations;
        this.facts = facts;
    }

    private StateTypeSignature signature(String operator) {
        return StateTypeSignature.of(facts.apply(operator));
    }

    /** Sets the {@linkplain dev.gyre.stream.state.DiskState.Lease#rewriteSome work} that follows the reading of an outline. */
    void rewriteWith(LongSupplier step) {
        rewriter = step;
    }

    /** Sets an action that precedes each creation of a group's state. */
    void beforeGroup(Consumer<Section> action) {
        beforeGroup = action;
    }

    long loadedBytes() {
        return loadedBytes;
    }

    /** Returns whether the keys of a {@linkplain #needs needed} group are known to stay in it. */
    boolean keepsKeys(Section section) {
        return modes.get(section.operator()) == Mode.LOAD;
    }

    void markFromEarlierRun() {
        isFromEarlierRun = true;
    }

    void rekeyAll() {
        rekeysAll = true;
    }

    /** Makes every worker read all groups of an operator, and pass them to it as in re-keying. */
    void readEverywhere(String operator) {
        modes.put(operator, Mode.REKEY);
    }

    /** Returns whether a worker has to read a key group. The caller must then {@link #add} every such group. */
    boolean needs(Section section, Assignment assignment, int worker) {
        return modes.computeIfAbsent(section.operator(), this::chooseMode) != Mode.LOAD
                || section.group() >= assignment.groups()
                || assignment.owner(section.group()) == worker;
    }

    private Mode chooseMode(String operator) {
        var signature = signature(operator);
        if (rekeysAll || !signature.changedKeyRecords(types).isEmpty()) {
            return Mode.REKEY;
        }
        return isFromEarlierRun && signature.hidesChangedHashes() ? Mode.SCAN : Mode.LOAD;
    }

    void add(Section section, byte[] bytes) {
        sectionsOf(section.operator()).add(section.group(), bytes);
    }

    /** Adds a group that is read when it is needed. The end of each such read has to be reported to {@link #fetched}. */
    void addLater(Section section, long bytes, StoredGroups.Fetcher fetcher, Optional<StoredGroups.Expander> expander) {
        sectionsOf(section.operator()).addLater(section.group(), bytes, fetcher, expander);
    }

    void fetched(Optional<RuntimeException> failure) {
        awaitsStore = false;
        readFailure = readFailure.or(() -> failure);
    }

    boolean awaitsStore() {
        return awaitsStore && readFailure.isEmpty();
    }

    private StoredGroups sectionsOf(String operator) {
        return sections.computeIfAbsent(operator, first -> new StoredGroups());
    }

    void openLater(List<KeyedStateOperator<?>> operators, Assignment assignment, int worker) {
        for (var operator : operators) {
            announceTypes(operator, operator::expect);
            loaders.add(new Loader(operator, assignment, worker));
        }
    }

    void expectHandedOver(List<KeyedStateOperator<?>> operators) {
        operators.forEach(operator -> announceTypes(operator, operator::expectHandedOver));
    }

    /** Passes its stored types to an operator, and to {@code expect} if the program has to be checked against them. */
    private void announceTypes(KeyedStateOperator<?> operator, BiConsumer<StateTypeSignature, Types> expect) {
        var signature = signature(operator.name());
        operator.rememberTypes(signature);
        if (needsCheck(signature)) {
            expect.accept(signature, types);
            expecting.add(operator);
        }
    }

    private boolean needsCheck(StateTypeSignature signature) {
        return isFromEarlierRun || !(signature.isEmpty() || signature.isConfirmed());
    }

    boolean openSome(long maxBytes) {
        if (readFailure.isPresent()) {
            throw readFailure.get();
        }
        for (long before = loadedBytes; loadedBytes - before < maxBytes && !loaders.isEmpty() && !awaitsStore; ) {
            var loader = loaders.element();
            long bytes = loader.step(); // which may itself add to the total
            loadedBytes += bytes;
            if (loader.isDone) {
                loaders.remove();
            }
        }
        return loaders.isEmpty();
    }

    long movedKeys(String operator) {
        return movedKeys.getOrDefault(operator, 0L);
    }

    boolean isUnverified() {
        for (var operator : expecting) { // no stream: this is called on every step
            if (operator.awaitsKeyCheck()) {
                return true;
            }
        }
        return !loaders.isEmpty();
    }

    RuntimeException explain(RuntimeException failure) {
        return failure instanceof OperatorFailure && failure.getCause() instanceof ClassCastException cast
                ? expecting.stream()
                        .flatMap(operator -> operator.explain(cast).stream())
                        .<RuntimeException>map(known -> known)
                        .findFirst()
                        .orElse(failure)
                : failure;
    }

    /** The loading of one operator's state, one key group at a time. */
    private final class Loader {
        private final KeyedStateOperator<?> operator;
        private final String name;
        private final Assignment assignment;
        private final int worker;
        private final StoredGroups stored;
        private Mode mode;
        /** The lowest group that has not been scanned. */
        private int unscanned;
        /** The lowest group that has not been opened. */
        private int unopened;

        /** The next step for a group that is being read in portions. */
        private @Nullable LongSupplier unfinished;

        private boolean isDone;

        Loader(KeyedStateOperator<?> operator, Assignment assignment, int worker) {
            this.operator = operator;
            this.name = operator.name();
            this.assignment = assignment;
            this.worker = worker;
            this.stored = sectionsOf(name);
            this.mode = modes.getOrDefault(name, Mode.LOAD);
        }

        /** Processes at most one key group, or one portion of a group on disk, and returns the number of bytes read. */
        long step() {
            if (unfinished != null) {
                return unfinished.getAsLong();
            }
            if (mode == Mode.SCAN) {
                return scanNext();
            }
            if (unopened < assignment.groups()) {
                boolean isRead = mode == Mode.LOAD && stored.has(unopened) && assignment.owner(unopened) == worker;
                return isRead && !isAvailable(unopened) ? 0 : open(unopened++);
            }
            var left = stored.firstFrom(0);
            if (left.isPresent() && mode == Mode.REKEY) {
                return isAvailable(left.get()) ? rekey(left.get()) : 0;
            }
            if (left.isPresent()) {
                throw cannotRekey("in key group " + left.get());
            }
            if (mode == Mode.LOAD) {
                operator.useHints(facts.apply(name).keySet());
            }
            operator.endRestore(mode == Mode.REKEY);
            isDone = true;
            return 0;
        }

        private boolean isAvailable(int group) {
            awaitsStore = !stored.fetch(group);
            return !awaitsStore;
        }

        private long scanNext() {
            var next = stored.firstFrom(unscanned);
            if (next.isEmpty()) {
                mode = Mode.LOAD;
                return 0;
            }
            int group = next.get();
            if (!isAvailable(group)) {
                return 0;
            }
            unscanned = group + 1;
            return visit(group, state -> {
                if (misplacedKey(group, state).isPresent()) {
                    mode = Mode.REKEY;
                }
            });
        }

        private long open(int group) {
            if (assignment.owner(group) != worker) {
                if (mode == Mode.LOAD) {
                    stored.remove(group);
                }
                return 0;
            }
            beforeGroup.accept(new Section(name, group));
            if (mode != Mode.LOAD || !stored.has(group)) {
                operator.open(group);
                return 0;
            }
            var chain = stored.peek(group);
            var readers = readersOf(group, chain);
            read(group, chain, readers, true, state -> load(group, chain, readers, state));
            stored.remove(group);
            return size(chain);
        }

        /** Begins to pass the state of a group to an action, either whole or as a state for each portion. */
        private void read(
                int group,
                List<byte[]> chain,
                List<ValueReader> readers,
                boolean isWhole,
                Consumer<GroupState> action) {
            var expander = stored.expander(group);
            if (expander.isPresent()) {
                unfinished = new PortionReader(group, expander.get().portions(chain.getFirst()), isWhole, action)::step;
            } else {
                loadedBytes += rewrite(permanently(() -> operator.read(readers)), action);
            }
        }

        private long rewrite(GroupState state, Consumer<GroupState> action) {
            long bytes = permanently(rewriter::getAsLong);
            unfinished = bytes == 0 ? null : () -> rewrite(state, action);
            if (bytes == 0) {
                action.accept(state);
            }
            return bytes;
        }

        /** Begins to pass the portions of a group to an action that does not keep them. */
        private long visit(int group, Consumer<GroupState> action) {
            beforeGroup.accept(new Section(name, group));
            var chain = stored.peek(group);
            Consumer<GroupState> use = state -> {
                operator.observeStored(state);
                action.accept(state);
                state.discard();
            };
            boolean isPrepared = mode == Mode.REKEY && !operator.rekeysPortions();
            read(
                    group,
                    chain,
                    readersOf(group, chain),
                    isPrepared,
                    isPrepared ? whole -> unfinished = () -> prepare(group, whole, use) : use);
            return size(chain);
        }

        private long prepare(int group, GroupState whole, Consumer<GroupState> use) {
            if (operator.prepareRekey(whole)) {
                return PREPARATION_BYTES;
            }
            if (whole.bytesOnDisk() <= PORTION_BYTES) {
                unfinished = null;
                use.accept(whole);
                return 0;
            }
            var portions = GroupExport.portionsOf(whole::write, types);
            unfinished = () -> {
                var portion = List.of(portions.next(PORTION_BYTES).outcome().orThrow());
                use.accept(operator.read(readersOf(group, portion)));
                if (!portions.hasMore()) {
                    unfinished = null;
                    whole.discard();
                }
                return size(portion);
            };
            return 0;
        }

        /** The reading of one group in portions. */
        private final class PortionReader {
            private final int group;
            private final Iterator<StoredGroups.Fetcher> portions;
            private final boolean isWhole;
            private final Consumer<GroupState> action;
            private List<byte[]> arrived = List.of();
            private @Nullable GroupState state;

            PortionReader(
                    int group, Iterator<StoredGroups.Fetcher> portions, boolean isWhole, Consumer<GroupState> action) {
                this.group = group;
                this.portions = portions;
                this.isWhole = isWhole;
                this.action = action;
                request();
            }

            private void request() {
                arrived = List.of();
                portions.next().fetch(portion -> arrived = portion);
            }

            long step() {
                var portion = arrived;
                awaitsStore = portion.isEmpty();
                if (awaitsStore) {
                    return 0;
                }
                var read = permanently(() ->
                        operator.readPortion(state, readersOf(group, portion).getFirst()));
                boolean isLast = !portions.hasNext();
                if (isLast) {
                    unfinished = null;
                } else {
                    request();
                }
                if (isWhole && !isLast) {
                    state = read;
                } else {
                    action.accept(read);
                }
                return size(portion);
            }
        }

        private void load(int group, List<byte[]> chain, List<ValueReader> readers, GroupState state) {
            operator.observeStored(state);
            operator.adopt(group, state);
            var section = new Section(name, group);
            if (isFromEarlierRun || !locations.has(section)) { // another program may have written it
                misplacedKey(group, state).ifPresent(key -> {
                    throw cannotRekey("for a key in key group " + group);
                });
            }
            if (isFromEarlierRun && readers.stream().anyMatch(ValueReader::hasUsedCodec)) {
                locations.decline(section); // no description shows whether the codec still writes these bytes
            } else if (locations.has(section)) {
                operator.markStored(group, size(chain));
                locations.claim(section);
            }
        }

        private long rekey(int group) {
            long bytes = visit(group, state -> movedKeys.merge(name, operator.rekey(group, state), Long::sum));
            stored.remove(group);
            return bytes;
        }

        /** Returns a key that does not belong to the group in which it is stored. */
        private Optional<Object> misplacedKey(int group, GroupState state) {
            var found = new ArrayList<>();
            var keys = ObservedTypes.ofKeys(key -> {
                if (found.isEmpty() && assignment.group(KeyHash.of(key)) != group) {
                    found.add(key);
                }
            });
            state.observeTypes(keys, new ObservedTypes());
            return found.stream().findFirst();
        }

        private PermanentFailure cannotRekey(String where) {
            return new PermanentFailure(
                    name,
                    "has stored state " + where + ", where this job with its " + assignment.groups()
                            + " key groups would not find it, and cannot move it: the number of key groups, the"
                            + " components of a key, or what its constructor makes of them have changed. Undo that"
                            + " change, or rename the operator and drop the old state with flow.dropState(\"" + name
                            + "\")");
        }

        private List<ValueReader> readersOf(int group, List<byte[]> chain) {
            var readers = new ArrayList<ValueReader>();
            for (var bytes : chain) {
                var what = (readers.isEmpty() ? "key group " : "changes of key group ") + group;
                readers.add(new ValueReader(types, new BytesIn(bytes, what + " of \"" + name + "\"")));
            }
            return readers;
        }

        /**
         * Decodes state. A failure is permanent, because checksums have already confirmed the bytes. An operator of
         * another kind than the one that wrote them may fail with a cast.
         */
        private <T> T permanently(Supplier<T> decoding) {
            try {
                return decoding.get();
            } catch (CodecException | IllegalArgumentException | ClassCastException | NullPointerException e) {
                throw new PermanentFailure(
                        name,
                        "cannot restore its state, because the snapshot has state of another kind or type: "
                                + e.getMessage() + "; " + StateTypeSignature.advice(name),
                        e);
            }
        }

        private static long size(List<byte[]> chain) {
            return chain.stream().mapToLong(bytes -> bytes.length).sum();
        }
    }
}
