package dev.gyre.core.json;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The layout of a collection, a map or an array of objects. */
final class ContainerLayout extends Layout {
    private final Container container;
    private final @Nullable Comparator<?> comparator;
    private final @Nullable Slot keys;
    private final Slot items;

    ContainerLayout(
            Form form, Container container, @Nullable Comparator<?> comparator, @Nullable Slot keys, Slot items) {
        super(form, container.isMutable());
        this.container = container;
        this.comparator = comparator;
        this.keys = keys;
        this.items = items;
    }

    @Override
    long write(Object value, BinaryWriter writer) throws IOException {
        var all = Objects.requireNonNull(Contents.itemsOf(value));
        int count = all.size();
        writer.size.addContainer(count);
        writer.out.writeUnsigned(Objects.requireNonNullElse(Contents.unusualCapacity(value, count), 0));
        writer.out.writeUnsigned(count);
        int mutableObjects = writer.mutableObjects();
        boolean isOrdered = container.behavior() != Container.Behavior.HASHED;
        long hash = 0;
        int written = 0;
        for (var item : all) {
            long one = keys == null ? writer.write(item, items) : writeEntry((Map.Entry<?, ?>) item, keys, writer);
            hash = isOrdered ? Digest.mix(hash, one) : hash + Digest.mix(count, one);
            written++;
        }
        if (written != count) {
            throw new ConcurrentModificationException("a " + form.declared() + " has changed while it was written");
        }
        if (keys == null
                && container.behavior() != Container.Behavior.SEQUENCE
                && writer.mutableObjects() != mutableObjects) {
            writer.observedBy(form.declared()); // an element may have changed since it was hashed or sorted
        }
        return Digest.mix(hash, count);
    }

    private long writeEntry(Map.Entry<?, ?> entry, Slot keySlot, BinaryWriter writer) throws IOException {
        var key = entry.getKey();
        if (key == null || Part.classOf(key) != keySlot.raw) {
            throw new IOException("a " + form.declared() + " has the key " + Trail.abridge(String.valueOf(key)));
        }
        return Digest.mix(writer.write(key, keySlot), writer.write(entry.getValue(), items));
    }

    @Override
    @SuppressWarnings("unchecked") // the map has had these items before
    Object read(BinaryReader reader) throws IOException {
        int stored = reader.in.readIndex(Integer.MAX_VALUE);
        int count = reader.in.readCount();
        int capacity = stored == 0 ? Contents.usualCapacity(count) : stored;
        if (reader.isDiscarding()) {
            return readPortions(reader, count, Math.min(capacity, Container.INITIAL_CAPACITY));
        }
        List<@Nullable Object> all = new ArrayList<>();
        if (keys != null && container.isMutable()) {
            var map = (Map<@Nullable Object, @Nullable Object>) build(all, capacity);
            for (int i = 0; i < count; i++) {
                map.put(reader.read(), reader.read());
            }
            return map;
        }
        for (int i = 0; i < count; i++) {
            all.add(keys == null ? reader.read() : Contents.entry(reader.read(), reader.read()));
        }
        return build(all, capacity);
    }

    /** Builds a container of each portion of the items, and returns the last. The reader discards it unless it is the only one. */
    private Object readPortions(BinaryReader reader, int count, int capacity) throws IOException {
        List<@Nullable Object> portion = new ArrayList<>();
        long start = reader.in.position();
        for (int i = 0; i < count; i++) {
            if (reader.endsPortion(start)) {
                var unused = build(portion, capacity);
                portion.clear();
                start = reader.in.position();
            }
            var first = reader.read();
            var item = keys == null ? first : Contents.entry(first, reader.read()); // a map does not look at its values
            if (!BinaryReader.isDiscarded(first)) {
                portion.add(item);
            }
        }
        return build(portion, capacity);
    }

    @SuppressWarnings("unchecked") // the comparator has ordered these items before
    private Object build(List<@Nullable Object> all, int capacity) {
        var itemType = (keys == null ? items : keys).raw;
        return container.build().apply(new Container.Recipe(all, (Comparator<Object>) comparator, capacity, itemType));
    }
}
