/**
 * A deterministic simulator that tests a cluster under network, process, clock and disk faults. All nodes run on one
 * thread in virtual time, so a run takes milliseconds and can be replayed exactly from its seed.
 *
 * <h2>Describe the cluster</h2>
 *
 * <p>A {@link dev.gyre.core.simulation.Simulation} names the service and the faults that it must tolerate. The defaults
 * are 30 seconds of all faults and 10 seconds to settle. Each seed draws the latency, and three to five nodes.
 *
 * <pre>{@code
 * private final Simulation<Msg, Tick> cluster =
 *         Simulation.of(Msg.class, GossipSet::right).nodes(5).nemesis("without-crashes");
 * }</pre>
 *
 * <h2>Write a scenario</h2>
 *
 * <p>A {@link dev.gyre.core.simulation.Scenario} schedules the clients' requests and the checks. This one adds elements
 * while faults are injected, and checks at the end that every node has all the acknowledged ones:
 *
 * <pre>{@code
 * private final Scenario<Msg> nothingAcknowledgedIsLost = run -> {
 *     var client = run.client();
 *     var acknowledged = new TreeSet<Long>();
 *     run.every(Duration.ofMillis(100), () -> {
 *         long element = run.nowNanos();
 *         client.call(run.anyNode(), new Msg.Add(element), SECOND).whenDone(outcome -> {
 *             if (outcome instanceof Outcome.Ok) {
 *                 acknowledged.add(element);
 *             }
 *         });
 *     });
 *     run.whenSettled(() -> run.nodeIds().forEach(node -> {
 *         var reply = client.call(node, new Msg.Read(), SECOND);
 *         run.check(() -> assertThat(((Msg.ReadOk) reply.outcome().orThrow()).elements())
 *                 .containsAll(acknowledged));
 *     }));
 * };
 * }</pre>
 *
 * <h2>Run it</h2>
 *
 * <p>Each seed produces different faults and message timings. This runs the seeds 1 to 20:
 *
 * <pre>{@code
 * cluster.sweep(1, 20, nothingAcknowledgedIsLost);
 * }</pre>
 *
 * <p>To test a specific situation, write a {@link dev.gyre.core.simulation.FaultPlan} instead:
 *
 * <pre>{@code
 * var minority = List.of(List.of("n0", "n1"), List.of("n2", "n3", "n4"));
 * var plan = FaultPlan.NONE
 *         .with(SECOND, Duration.ofSeconds(20), new Fault.Partition(minority), new Fault.HealPartition())
 *         .with(Duration.ofSeconds(5), Duration.ofSeconds(9), new Fault.Pause("n3"), new Fault.Resume("n3"))
 *         .with(Duration.ofSeconds(6), new Fault.Loss(0.2));
 * cluster.faults(plan).run(1, nothingAcknowledgedIsLost);
 * }</pre>
 *
 * <p>For a replicated service, a simulated operator can also add, remove, replace and wipe members. See
 * {@link dev.gyre.core.simulation.Simulation#administration(AdminPlan)}.
 *
 * <h2>Replay a failure</h2>
 *
 * <p>A failing run throws a {@link dev.gyre.core.simulation.SimulationFailure} that names the seed and the faults.
 * Running that seed again reproduces the failure.
 *
 * <pre>{@code
 * var wrong = Simulation.of(Msg.class, GossipSet::wrong).nemesis("without-crashes");
 * var failure = assertThrows(SimulationFailure.class, () -> wrong.sweep(1, 100, nothingAcknowledgedIsLost));
 * assertThrows(SimulationFailure.class, () -> wrong.run(failure.seed(), nothingAcknowledgedIsLost));
 * }</pre>
 *
 * <p>Replay works only if the service and the scenario are deterministic. This checks it by running a seed twice and
 * comparing every event:
 *
 * <pre>{@code
 * var report = cluster.verify(7, nothingAcknowledgedIsLost);
 * }</pre>
 *
 * <h2>Internal classes</h2>
 *
 * <p>{@code Timeline}, {@code SimulatedNode}, {@code Trace}, {@code MessageStory}, {@code ReplicaComparison} and
 * {@code Operators} are among the parts from which a simulation is built. They are public only for Gyre's workbench.
 *
 * <p>The classes in this package are not thread-safe, but independent runs may execute on different threads.
 */
package dev.gyre.core.simulation;
