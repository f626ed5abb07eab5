package dev.gyre.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The record of a job's periodic savepoints. It is a part of the job's status.
 *
 * @param lastAttempt when the last one was begun, in RFC 3339
 * @param kept the complete ones, the latest first
 * @param obsolete the locations that are to be deleted. An attempt is among them until it has succeeded, so that the
 *     operator may stop at any moment without leaving objects behind
 * @param failure why the last attempt or deletion has failed
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record SavepointHistory(
        String lastAttempt,
        @JsonSetter(nulls = Nulls.AS_EMPTY) List<Entry> kept,
        @JsonSetter(nulls = Nulls.AS_EMPTY) List<String> obsolete,
        @Nullable String failure) {
    /** The record of a job that has never had a schedule. */
    public static final SavepointHistory NONE =
            new SavepointHistory("1900-01-01T00:00:00Z", List.of(), List.of(), null);

    /** Keeps the resource small while the bucket refuses deletions. Older locations are forgotten. */
    private static final int MAX_OBSOLETE = 200;

    /** A complete savepoint, with the time at which it was begun. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Entry(String location, String time) {}

    /** Returns a copy that records the beginning of a savepoint. */
    public SavepointHistory attempting(String location, Instant now) {
        var pending = Stream.concat(Stream.of(location), obsolete.stream()).limit(MAX_OBSOLETE);
        return new SavepointHistory(now.truncatedTo(ChronoUnit.SECONDS).toString(), kept, pending.toList(), failure);
    }

    /** Returns a copy in which the last attempt is kept, and those that it displaces are obsolete. */
    public SavepointHistory completed(String location, JobSpec.SavepointSchedule schedule) {
        var staying = new ArrayList<>(List.of(new Entry(location, lastAttempt)));
        var going = new ArrayList<>(without(location).obsolete);
        var maxAge = schedule.maxAgeSeconds();
        for (var entry : kept) {
            long age = Duration.between(Instant.parse(entry.time), Instant.parse(lastAttempt))
                    .toSeconds();
            if (staying.size() < schedule.keep() && (maxAge == null || age <= maxAge)) {
                staying.add(entry);
            } else {
                going.add(entry.location);
            }
        }
        return new SavepointHistory(lastAttempt, List.copyOf(staying), List.copyOf(going), null);
    }

    /** Returns a copy in which a location is no longer to be deleted. */
    public SavepointHistory without(String location) {
        var rest = obsolete.stream().filter(other -> !other.equals(location));
        return new SavepointHistory(lastAttempt, kept, rest.toList(), failure);
    }

    /** Returns a copy with a failure. */
    public SavepointHistory failed(String reason) {
        return new SavepointHistory(lastAttempt, kept, obsolete, reason);
    }
}
