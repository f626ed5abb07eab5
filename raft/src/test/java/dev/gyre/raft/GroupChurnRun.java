package dev.gyre.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Service;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.raft.HostValue.HostPut;
import dev.gyre.raft.core.Compaction;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.RaftSettings;
import dev.gyre.testsupport.FaultMix;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * One simulated run in which groups on subsets of four nodes are stopped, added again, deleted at one member, and deleted
 * everywhere and founded again under the same name. Each founding starts a <i>generation</i> with its own history.
 *
 * <p>At all times, replicas of a generation agree, none sees an entry of another generation, and a stopped replica has
 * reported every proposal and is silent. After the faults, every member serves. At last all groups are deleted, and the
 * folders must be empty.
 */
final class GroupChurnRun {
    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final List<String> NODES = List.of("n0", "n1", "n2", "n3");
    private static final Duration CHAOS = Duration.ofSeconds(10);
    private static final Duration PERIOD = Duration.ofMillis(30);
    private static final RaftSettings DEFAULTS = RaftSettings.defaults();
    private static final RaftSettings SETTINGS = new RaftSettings(
            DEFAULTS.timing(), DEFAULTS.limits(), new Compaction(600, 200, 256), DEFAULTS.leaseDrift());

    private final Map<String, Generation> generations = new TreeMap<>();
    private final Map<String, Host> hosts = new TreeMap<>();
    private final Map<String, Long> counts = new TreeMap<>();
    private long lastId;
    private boolean isCalm;
    private boolean isEnding;

    /** What the application knows about one group between its founding and its deletion. */
    private static final class Generation {
        final List<String> members;
        final List<Long> history = new ArrayList<>();
        final Set<Long> proposed = new TreeSet<>();
        final Map<Long, String> failed = new TreeMap<>();

        /** The members that have stored the group since they last deleted it. */
        final Set<String> holders = new TreeSet<>();

        /** The members that have served a read since the faults ended. */
        final Set<String> served = new TreeSet<>();

        /** The members that have completed the deletion of a group that is to be deleted everywhere. */
        final Set<String> deletedAt = new TreeSet<>();

        boolean isDoomed;

        Generation(int outsider) {
            members = NODES.stream()
                    .filter(node -> !node.equals(NODES.get(outsider)))
                    .toList();
        }
    }

    /** Runs the simulation, and returns how often each kind of event happened. */
    Map<String, Long> run(long seed) {
        // A flipped bit on one member of three, while another has deleted its replica, may really lose an entry.
        return run(seed, simulation().nemesis("all"));
    }

    void runUnderNemesis(long seed) {
        run(seed, simulation().nemesis(FaultMix.of(seed).names()));
    }

    private Map<String, Long> run(long seed, Simulation<HostMessage, Runnable> simulation) {
        NAMES.forEach(name -> generations.put(name, new Generation(NAMES.indexOf(name))));
        simulation.run(seed, this::play);
        return counts;
    }

    private Simulation<HostMessage, Runnable> simulation() {
        return Simulation.<HostMessage, Runnable>of(HostMessage.class, Host::new)
                .nodes(NODES.size())
                .chaos(CHAOS)
                .settle(Duration.ofSeconds(24));
    }

    private void play(SimulationRun<HostMessage> run) {
        run.every(
                Duration.ofMillis(900),
                () -> generation(NAMES.get(run.random().nextInt(NAMES.size()))).isDoomed = true);
        // Unlike a delay, a period does not count a long outage.
        run.every(CHAOS, () -> {
            isCalm = true;
            run.after(Duration.ofSeconds(20), () -> {
                assertThat(isEnding).as("every member serves: %s", problems()).isTrue();
            });
        });
        run.check(() -> hosts.values().forEach(host -> {
            assertThat(host.node.storage().list())
                    .as("the files of %s", host.id)
                    .isEmpty();
            assertThat(host.groups.names()).isEmpty();
        }));
    }

    private List<String> problems() {
        List<String> all = new ArrayList<>();
        generations.forEach((name, it) -> all.add(name + " is served by " + it.served + " of " + it.members));
        hosts.values().forEach(host -> host.replicas.values().forEach(replica -> all.addAll(replica.raft.problems())));
        return all;
    }

    private Generation generation(String name) {
        return generations.computeIfAbsent(name, absent -> {
            throw new IllegalArgumentException(name);
        });
    }

    private void count(String what) {
        counts.merge(what, 1L, Long::sum);
    }

    private final class Host implements Service<HostMessage, Runnable> {
        final NodeContext<HostMessage, Runnable> node;
        final String id;
        final RaftGroups<Runnable> groups;
        final Map<String, Replica> replicas = new TreeMap<>();
        final Set<String> deleting = new TreeSet<>();

        Host(NodeContext<HostMessage, Runnable> node) {
            this.node = node;
            this.id = node.nodeId();
            // The journal is used from the first group on, from a later one on, or never in this life.
            this.groups = RaftGroups.embed(node, node.random().nextInt(NAMES.size() + 2));
            if (node.storage().list().stream().anyMatch(file -> file.endsWith(".raft-deleted"))) {
                count("interrupted deletions");
            }
            hosts.put(id, this);
            node.timers().every(PERIOD, () -> NAMES.forEach(this::tend));
            node.timers().after(Duration.ZERO, groups::storedNames);
        }

        private void tend(String name) {
            var generation = generation(name);
            if (!generation.members.contains(id) || generation.deletedAt.contains(id) || deleting.contains(name)) {
                return;
            }
            var replica = replicas.get(name);
            int choice = isCalm ? Integer.MAX_VALUE : node.random().nextInt(100);
            if (generation.isDoomed) {
                deleteForGood(name, generation);
            } else if (replica == null) {
                add(name);
            } else if (choice < 2) {
                end(name, groups.stop(name));
                count("stops");
                if (choice == 0) {
                    add(name);
                }
            } else if (choice < 5 && generation.holders.containsAll(generation.members)) {
                generation.holders.remove(id);
                end(name, groups.delete(name));
                add(name);
                count("deletions at one member");
            } else {
                replica.work();
            }
        }

        private void add(String name) {
            replicas.put(name, new Replica(this, name, generation(name)));
        }

        private void end(String name, Promise<Boolean> ended) {
            var replica = replicas.remove(name);
            if (replica != null) {
                replica.isEnding = true;
                ended.whenDone(outcome -> replica.ended(outcome.orThrow()));
            }
        }

        private void deleteForGood(String name, Generation generation) {
            deleting.add(name);
            var deleted = groups.delete(name);
            end(name, deleted);
            deleted.whenDone(outcome -> {
                assertThat(node.storage().list()).noneMatch(file -> file.startsWith(name + "."));
                deleting.remove(name);
                generation.deletedAt.add(id);
                if (generation.deletedAt.containsAll(generation.members) && !isEnding) {
                    generations.put(name, new Generation(node.random().nextInt(NODES.size())));
                    count("new generations");
                }
            });
        }

        @Override
        public void step(Event<HostMessage, Runnable> event, Network<HostMessage> network) {
            if (event instanceof Event.Signal<HostMessage, Runnable>(var action)) {
                action.run();
            }
        }
    }

    /** One replica from {@code add} to the end of {@code stop} or {@code delete}. Its state is a prefix of the history. */
    private final class Replica {
        final Host host;
        final Generation generation;
        final RaftService<HostPut> raft;
        final Set<Long> open = new TreeSet<>();
        int applied;
        int openReads;
        boolean isEnding;
        boolean hasEnded;

        Replica(Host host, String name, Generation generation) {
            this.host = host;
            this.generation = generation;
            var options = RaftOptions.of(HostValue.BINARY)
                    .named(name)
                    .members(Membership.of(generation.members))
                    .settings(SETTINGS);
            this.raft = host.groups.add(options, event -> () -> follow(event));
        }

        void work() {
            if (!isCalm || generation.history.isEmpty()) {
                generation.proposed.add(++lastId);
                open.add(lastId);
                raft.propose(new HostPut(lastId, ""));
            }
            if (openReads == 0) {
                read();
            }
        }

        private void read() {
            int committed = generation.history.size();
            boolean wasCalm = isCalm;
            openReads++;
            raft.read().whenDone(outcome -> {
                openReads--;
                if (outcome instanceof Outcome.Ok) {
                    assertThat(applied).as("a read at %s", host.id).isGreaterThanOrEqualTo(committed);
                    served(wasCalm);
                }
            });
        }

        private void served(boolean wasCalm) {
            if (isEnding || raft.lacksUpTo().index() > 0 || raft.status().core().durableIndex() == 0) {
                return;
            }
            generation.holders.add(host.id);
            if (wasCalm) {
                generation.served.add(host.id);
            }
            if (generations.values().stream().allMatch(it -> !it.isDoomed && it.served.containsAll(it.members))) {
                GroupChurnRun.this.isEnding = true;
                generations.values().forEach(it -> it.isDoomed = true);
            }
        }

        private void follow(RaftEvent<HostPut> event) {
            assertThat(hasEnded).as("%s after the end", event).isFalse();
            switch (event) {
                case RaftEvent.Committed<HostPut> entry -> apply(entry.entry().id(), entry.here());
                case RaftEvent.ProposalFailed<HostPut> failed -> {
                    close(failed.entry().id());
                    generation.failed.put(failed.entry().id(), failed.reason());
                    assertThat(generation.history.contains(failed.entry().id()))
                            .as("%s is committed", failed)
                            .isFalse();
                }
                case RaftEvent.ProposalUnknown<HostPut> unknown ->
                    close(unknown.entry().id());
                case RaftEvent.SnapshotRequested<HostPut>(long index) -> snapshot(index);
                case RaftEvent.RestoreSnapshot<HostPut> snapshot -> restore(ByteBuffer.wrap(snapshot.state()));
                case RaftEvent.LeaderChanged<HostPut> ignored -> {}
                case RaftEvent.MembershipChanged<HostPut> ignored -> {}
            }
        }

        private void apply(long id, boolean here) {
            assertThat(generation.proposed.contains(id))
                    .as("%d belongs to this generation", id)
                    .isTrue();
            assertThat(generation.failed.get(id)).as("the failure of %d", id).isNull();
            if (applied == generation.history.size()) {
                generation.history.add(id);
                count("entries");
            }
            assertThat(generation.history.get(applied++)).isEqualTo(id);
            if (here) {
                close(id);
            }
        }

        private void close(long id) {
            assertThat(open.remove(id)).as("%d has one outcome", id).isTrue();
        }

        private void snapshot(long index) {
            var state = ByteBuffer.allocate(Integer.BYTES + Long.BYTES)
                    .putInt(applied)
                    .putLong(applied == 0 ? 0 : generation.history.get(applied - 1))
                    .array();
            if (index % 2 == 0) {
                raft.snapshot(index, state);
            } else {
                raft.snapshot(index, out -> out.write(state));
            }
        }

        private void restore(ByteBuffer state) {
            applied = state.getInt();
            assertThat(state.getLong()).isEqualTo(applied == 0 ? 0 : generation.history.get(applied - 1));
            count("restores");
        }

        void ended(boolean existed) {
            hasEnded = true;
            assertThat(existed).isTrue();
            assertThat(open).as("proposals without an outcome").isEmpty();
            assertThat(openReads).isZero();
        }
    }
}
