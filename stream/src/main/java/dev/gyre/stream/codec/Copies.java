package dev.gyre.stream.codec;

import dev.gyre.core.Internal;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Internal. Makes deep copies of values that must not be shared, such as the initial value of a fold, which every key
 * starts from.
 *
 * <p>Immutable values are returned as they are, so numbers and strings cost nothing. A mutable value of a built-in or
 * registered type is copied with its content, by its {@linkplain Codec#copy codec} if it has one; a copied collection is
 * modifiable. Of the other objects, records are copied too, and so are those with a public {@code clone} method. The
 * methods are thread-safe as long as the value is not being modified.
 *
 * @hidden
 */
@Internal
public final class Copies {
    private Copies() {}

    /**
     * Returns a value equivalent to {@code value} that shares no mutable state with it: a copy, or the value itself if
     * it is immutable. Returns empty if the value or one of its parts is mutable and cannot be copied.
     */
    public static Optional<Object> of(Object value, Types types) {
        return Optional.ofNullable(types.copier(JobCopier.Unknown.COPY_OR_FAIL).tryCopy(value));
    }

    /** Returns a copy as {@link #of(Object, Types)} does for a job that has registered no types. */
    public static Optional<Object> of(Object value) {
        return of(value, Types.builtIn());
    }

    /** Returns a copy that shares with {@code value} only the parts that cannot be copied, or {@code value} itself. */
    public static Object orSame(Object value, Types types) {
        return orSame(value, types, JobCopier.Unknown.COPY_OR_SHARE);
    }

    /**
     * Returns a copy of a record of a stream, for one of several consumers. Objects of classes that the job cannot
     * serialize are shared: unlike state, a record may be anything, and its identity may matter.
     */
    public static Object ofRecord(Object value, Types types) {
        return orSame(value, types, JobCopier.Unknown.SHARE);
    }

    /**
     * Returns a function that copies as {@link #orSame(Object, Types)} does, and passes to {@code onShared} each mutable
     * object that it cannot copy.
     */
    public static UnaryOperator<Object> reporting(Types types, Consumer<Object> onShared) {
        var copier = new JobCopier(types, JobCopier.Unknown.COPY_OR_SHARE, onShared);
        return value -> {
            var copy = value == null || value instanceof Long ? null : copier.tryCopy(value);
            return copy == null ? value : copy;
        };
    }

    /** Returns whether {@link #ofRecord} returns every instance of exactly this class as it is. */
    public static boolean areRecordsShared(Class<?> type, Types types) {
        return types.copier(JobCopier.Unknown.SHARE).shares(type);
    }

    private static Object orSame(Object value, Types types, JobCopier.Unknown unknown) {
        // A function may use null as a default, whatever its signature says.
        if (value == null || value instanceof Long) {
            return value;
        }
        var copy = types.copier(unknown).tryCopy(value);
        return copy == null ? value : copy;
    }
}
