/**
 * Runs Gyre jobs on Apache Flink. {@link dev.gyre.flink.FlinkJobs} adds a job to a Flink environment, and
 * {@link dev.gyre.flink.FlinkSavepoints} converts a job's savepoint. See {@code docs/reference/connectors/flink.md}.
 *
 * <pre>{@code
 * var environment = StreamExecutionEnvironment.getExecutionEnvironment();
 * environment.enableCheckpointing(10_000);
 * FlinkJobs.add(() -> job(args[0], args[1]), environment);
 * environment.execute("spending");
 * }</pre>
 *
 * <h2>Design</h2>
 *
 * <p>Gyre's operators are not translated into Flink's. Each stage of the job, which is a source or an exchange together
 * with the operators chained to it, becomes one Flink operator that runs the same code as a
 * {@link dev.gyre.stream.LocalJob}. The results are therefore identical, including late records, sessions and the order
 * of timers. Flink schedules and restarts the tasks, transports their data, takes checkpoints and stores state.
 *
 * <p><b>Records</b> travel in columnar batches that the job's codecs encode, and each batch is one Flink record. Gyre
 * and Flink have the same number of key groups and assign them to subtasks by the same rule, so a batch arrives where
 * Flink keeps the state of its keys.
 *
 * <p><b>Watermarks</b> travel inside these batches and are merged by Gyre's rules, which never skip an idle
 * input. They are also stored in the state, so a record that was late before a failure is late after it. Flink's own
 * watermarks are emitted too, for its web interface and for the watermark alignment that implements {@code maxDrift}.
 *
 * <p><b>Sources</b> are read by the stage, which Flink's source reader drives. The enumerator in the job manager lists and
 * assigns the partitions. The reader reports each partition's watermark and idleness to Flink, and passes its pauses on.
 *
 * <p><b>State</b> follows Flink's state backend. With one on the heap, it is in Gyre's own tables, and at each barrier every key
 * group that has changed is copied into Flink's keyed state as one value. With one on disk, it is in the same tables as with
 * {@code gyre-rocksdb}, whose rows are then entries of Flink's map state; see {@code RowState} and {@code HostedState}.
 *
 * <p><b>Broadcasts</b> are sent to all subtasks like any other batches. One subtask stores the map as union state, from
 * which all restore it.
 *
 * <p><b>Asynchronous lookups</b> keep their unanswered records in keyed state. Answers and timeouts reach the stage through
 * the task's mailbox. The stage that receives the results is chained to it, so they are never serialized on the way.
 *
 * <p><b>Event time</b> needs two things that Flink's channels do not carry, and both pass through the job manager. After a
 * restart the enumerator distributes the highest arrival time; see {@code ArrivalTimeState}. The rounds that move the watermark
 * past silent partitions have their leader in a global aggregate; see {@code RoundExchange}.
 *
 * <p><b>Changes of the program</b> are judged by the same comparison as on Gyre's own workers. Each stage stores the job's
 * manifest and the types of its state as operator state, and checks both when it is restored.
 *
 * <p><b>Sinks</b> commit when Flink reports a completed checkpoint. Flink's {@code SupportsCommitter} is not used,
 * because it commits in a separate operator, while a {@link dev.gyre.stream.api.Sink.Writer} must itself learn of the
 * commit. A sink cannot ask Flink for a checkpoint, so one that is full pauses the sources until the next; see
 * {@code FullSinks}. The writers of a sink agree on their generation before they open; see {@code Generations}.
 *
 * <p><b>Functions</b> need not be serializable. Flink ships a {@link dev.gyre.flink.JobDefinition} and a stage number,
 * and each process builds the job from the definition once.
 *
 * <p>This module uses internal packages of {@code gyre-stream}, and classes that Flink marks as internal
 * ({@code AbstractStreamOperatorV2}, {@code StreamPartitioner}). A new minor version of Flink may need a new version of
 * it.
 */
@NullMarked
package dev.gyre.flink;

import org.jspecify.annotations.NullMarked;
