/**
 * The control plane of a job. Most of this package is internal: it is exported because the methods of a running job
 * return some of its types, and it remains compatible. Applications need only these:
 * <ul>
 *   <li>{@link Answer}, the result of a request such as a rescale, a snapshot or a status query;
 *   <li>{@link Answer.Standing} and {@link JobPhase}, which describe the status of a job;
 *   <li>{@link JobProblem}, the codes of its problems and refusals;
 *   <li>{@link Savepoint}, which describes the savepoint from which a job starts.
 * </ul>
 *
 * <h2>Design</h2>
 *
 * <p>The control plane does the work of Flink's JobManager, but is replicated with Raft on the job's own nodes. Every
 * decision is a {@link ControlEntry} in the log of the job's <em>control group</em>. Each node applies the committed
 * entries to its {@link ControlState}, and its worker acts on the resulting {@link Decision}s. On the leader, the
 * {@link Coordinator} turns workers' {@link Report}s and users' {@link Request}s into the next proposal. Both classes
 * are deterministic and perform no I/O: the enclosing service passes in entries, messages and the time, and carries out
 * the output.
 *
 * <p>Workers also send {@link Observation}s, which the coordinator compares with each other: their programs, and the files
 * in their input folders. A generation runs only on workers with the same {@link ProgramDescription}.
 *
 * <p>A <em>generation</em> is one execution attempt of a job. A <em>version</em> identifies one assignment of key
 * groups to workers. An <em>incarnation</em> is one run of a worker; restarting it creates a higher one.
 */
package dev.gyre.stream.control;
