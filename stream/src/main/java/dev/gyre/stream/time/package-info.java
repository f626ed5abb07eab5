/**
 * The protocol by which event time passes silent partitions, and partitions that may not have been found yet.
 *
 * <p><b>The rule.</b> A record that is in order within its partition, and could be read before the record that moved the
 * watermark was read, is never late. A worker can ensure that by itself only while its source has a fixed set of
 * partitions, and the watermark waits for all of them. Any further progress is a statement about the other workers and about
 * the external system, and takes a <em>round</em>:
 *
 * <ol>
 *   <li>Every instance of a stage {@linkplain dev.gyre.stream.time.StageReport reports} how far its partitions have come, and
 *       which have been silent for their timeout.
 *   <li>If the reports would allow a higher watermark, the {@link dev.gyre.stream.time.RoundLeader} notes it and begins a
 *       {@link dev.gyre.stream.time.Round}. All records on which that watermark rests have been read by then.
 *   <li>Each silent partition confirms that it has caught up, and a growing source is listed. Both start after the round
 *       did, so they find whatever could be read before.
 *   <li>When all instances have answered, the noted watermark becomes the stream's {@link dev.gyre.stream.time.Frontier},
 *       unless a partition has turned up that is behind it. Every instance then emits the frontier as its watermark.
 * </ol>
 *
 * <p>Receivers take the lowest watermark of all their senders, and never skip one. A message that is delayed therefore
 * delays results, and cannot make a record late. Reports and rounds are states rather than events: only the latest of each
 * matters. Nothing is stored, because a new leader learns all that it needs from the reports.
 */
package dev.gyre.stream.time;
