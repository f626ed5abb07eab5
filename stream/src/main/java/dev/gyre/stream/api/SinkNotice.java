package dev.gyre.stream.api;

/**
 * A remark of a sink's writer for the job's status. The job adds up the counts of all workers, shows the result as
 * {@code 12 records of "name"} followed by the text, and logs the first notice of each kind.
 *
 * @param records the number of records concerned since the writer was opened, or 0 if the notice is not about records
 * @param text what has happened, such as "were refused and skipped, most recently …". The part before the first comma
 *     or colon identifies the kind of notice, and must not vary
 * @see Sink.Writer#statusNotice
 */
public record SinkNotice(long records, String text) {}
