package dev.gyre.core.simulation;

import dev.gyre.core.StorageException;
import dev.gyre.core.nemesis.Agenda;
import dev.gyre.core.nemesis.ClusterActivity;
import dev.gyre.core.nemesis.FaultTarget;
import dev.gyre.core.nemesis.FaultType;
import dev.gyre.core.nemesis.Faults;
import dev.gyre.core.nemesis.Nemesis;
import dev.gyre.core.nemesis.ScheduledFault;
import dev.gyre.core.search.World;
import dev.gyre.core.simulation.ScenarioScript.Group;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** The nodes and the network of one run, and the faults that act on them. Not thread-safe. */
final class SimulatedCluster implements FaultTarget {
    private final Simulation<?, ?> simulation;
    private final RandomStreams streams;
    private final RunLog log;
    private final Timeline timeline;
    private final SimulatedNetwork network;
    private final List<Group> groups;

    /** The nodes of all roles, without auxiliary services. */
    private final List<String> machines;

    private final Roles roles;
    private final List<String> exposedClients = new ArrayList<>();
    private final List<String> outdated;
    private final Map<String, Simulation.Part<?, ?>> partsById = new LinkedHashMap<>();
    private final Map<String, List<String>> sparedByFault = new TreeMap<>();

    private final Map<String, SimulatedNode<?, ?>> nodes = new TreeMap<>();
    private final List<SimulatedNetwork.Observer> observers = new ArrayList<>();
    private final Map<String, ReplicaComparison> replicasByRole = new TreeMap<>();
    private final ScenarioWorld world;
    private final List<String> targets;
    private final List<String> allowed;
    private final Agenda agenda;
    private final ClusterActivity activity;
    private final Nemesis nemesis;
    private final ScriptedFaults scripted;
    private final InvariantChecker invariants;

    private final Operators operators;
    private final Map<String, Group> groupsByNode = new TreeMap<>();
    private int clientCount;

    SimulatedCluster(Simulation<?, ?> simulation, ScenarioWorld world, RandomStreams streams, RunLog log) {
        this.simulation = simulation;
        this.streams = streams;
        this.log = log;
        this.timeline = log.timeline();
        this.roles = simulation.roles();
        this.groups = world.script().groups();
        this.machines = world.script().all(Group::machines);
        groups.forEach(group -> group.machines().forEach(id -> groupsByNode.put(id, group)));
        this.outdated = new ArrayList<>(roles.upgradable());
        outdated.retainAll(machines);
        this.world = world;
        this.targets = world.isFixed() ? machines : world.script().all(Group::participants);
        this.allowed = simulation.faults().allowed();
        this.agenda = new Agenda(timeline);
        this.activity = new ClusterActivity(timeline, targets, id -> node(id).leadsSince());
        this.network = new SimulatedNetwork(timeline, world.latency(), streams.dice("network"), new Messages());
        this.nemesis = new Nemesis(this, world.intervalNanos(), this::struck);
        this.operators = new Operators(this, log::operated, this::changed);
        this.scripted = new ScriptedFaults(this, machines, log, streams, this::known);
        this.invariants = new InvariantChecker(
                timeline,
                simulation.invariants(),
                roles.others().isEmpty() && simulation.serviceIds().isEmpty());
        timeline.audit().follow(simulation.findingRules());
        observers.add(activity);
        observers.add(log);
        log.start().ifPresent(observers::add);
        log.coverage().ifPresent(observers::add);
    }

    /** Attaches all participants and then starts them, because a service may send messages from its factory. */
    void start() {
        var parts = simulation.parts(groups);
        parts.forEach(this::add);
        roles.requirePeersAmong(machines);
        machines.forEach(network::nameNode);
        stubs().forEach(network::nameStub);
        if (!roles.others().isEmpty()) {
            parts.stream().filter(part -> machines.contains(part.id())).forEach(part -> partsById.put(part.id(), part));
            network.treatAsRemote(this::isRemote, letter -> roles.mayCall(roleOf(letter.src()), roleOf(letter.dest())));
        }
        for (var link : simulation.linkLatencies()) {
            idsOf(link.one())
                    .forEach(one ->
                            idsOf(link.other()).forEach(other -> network.useLatency(one, other, link.latency())));
        }
        spared(Faults.LOSS).forEach(id -> network.spare(id, SimulatedNetwork.Fate.LOST));
        spared(Faults.DUPLICATE).forEach(id -> network.spare(id, SimulatedNetwork.Fate.REPEATED));
        spared(Faults.REORDER).forEach(id -> network.spare(id, SimulatedNetwork.Fate.HELD));
        var founders = world.script().all(Group::founders);
        machines.stream().filter(id -> !founders.contains(id)).forEach(id -> node(id).switchOff());
        if (world.encodesMessages() && simulation.encodesMessages()) {
            log.list("messages are encoded as JSON");
            machines.forEach(id -> node(id).encodeMessages());
        }
        if (world.isGuided()) {
            machines.forEach(id -> node(id).drawMachine());
        }
        if (world.nemesis().contains(Faults.KILL_PROCESS)) {
            machines.forEach(id -> node(id).keepCacheWhenStopped());
        }
        parts.forEach(part -> node(part.id()).start());
        findOperators();
    }

    /** Returns the participants for which a name stands. A numbered node may exist only in some seeds. */
    private List<String> idsOf(String name) {
        return roles.named(name)
                .map(role -> group(name).machines())
                .orElseGet(() -> List.of(roles.own().isEmpty() && SimulatedNetwork.isNode(name) ? name : known(name)));
    }

    private boolean isRemote(Letter letter) {
        var sender = partsById.get(letter.src());
        var receiver = partsById.get(letter.dest());
        return sender != null
                && receiver != null
                && !sender.role().equals(receiver.role())
                && !sender.peers().orElse(List.of()).contains(letter.dest())
                && !receiver.peers().orElse(List.of()).contains(letter.src());
    }

    private Group group(String role) {
        return groups.stream()
                .filter(group -> group.role().equals(role))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the name of a node's role, or the empty string for an added service. */
    private String roleOf(String id) {
        var group = groupsByNode.get(id);
        return group == null ? "" : group.role();
    }

    /** Gives an operator to each role that has a plan, or that supports an allowed fault which needs one, drawn or not. */
    private void findOperators() {
        var needed = Operators.FAULTS.stream().filter(this::allows).toList();
        for (var group : groups) {
            if (group.administration().isPresent()) {
                scripted.disturb();
                operators.add(group.machines(), group.founders(), group.administration().get());
            } else if (roles.isCluster(group.role())
                    && needed.stream().anyMatch(fault -> !roles.spares(group.role(), fault))) {
                var unused = operators.addIfOffered(group.founders());
            }
        }
        if (!needed.isEmpty() && operators.isEmpty()) {
            throw new UnsupportedFault("the nodes do not support the fault " + needed.getFirst()
                    + "; remove it, embed a RaftService, or call SimulationHooks.of(node).administer(...) in the service's constructor");
        }
    }

    /** A mistake in the settings of a simulation, which is no failure of a run. */
    static final class UnsupportedFault extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        UnsupportedFault(String message) {
            super(message);
        }
    }

    private <P, S> void add(Simulation.Part<P, S> part) {
        if (nodes.containsKey(part.id())) {
            throw new IllegalArgumentException(
                    "two participants have the id " + part.id() + "; rename a role or a service");
        }
        var identity = new SimulatedNode.Identity(
                part.id(), part.peers().orElse(world.script().nodes()), part.arguments());
        var watcher = new NodeWatcher(part.role(), machines.contains(part.id()));
        var version = part.version();
        var node = new SimulatedNode.Builder<>(identity, version.payloads(), version.factory(), streams, watcher)
                .on(timeline, network::send);
        node.limitSignals(simulation.stepBudget());
        network.attach(part.id(), node);
        nodes.put(part.id(), node);
    }

    Operators operators() {
        return operators;
    }

    /** Returns the voters of a role that its operator has confirmed last, or else its founders. */
    List<String> members(String role) {
        var founders = group(role).founders();
        return operators.of(founders.getFirst()).map(Operator::voters).orElse(founders);
    }

    @Override
    public SimulatedNetwork network() {
        return network;
    }

    void observe(SimulatedNetwork.Observer observer) {
        observers.add(observer);
    }

    /** Returns the nodes of a role that no operator has stopped. */
    List<String> switchedOn(String role) {
        var group = group(role);
        return group.administration().isPresent()
 ? group.machines().stream().filter(id -> !node(id).isSwitchedOff()).toList() : group.founders();
    }

    /** Returns the id of a new client. */
    String addClient() {
        var id = "c" + ++clientCount;
        if (simulation.exposesAllClients()) {
            expose(id);
        }
        return id;
    }

    /** Lets the faults of clients strike this one. */
    void expose(String client) {
        if (!exposedClients.contains(client)) {
            exposedClients.add(client);
        }
    }

    private Stream<String> stubs() {
        return roles.all().filter(SimulatedRole::isStub).map(SimulatedRole::name);
    }

    SimulatedNode<?, ?> node(String id) {
        var node = nodes.get(id);
        if (node == null) {
            throw new IllegalArgumentException(id + " is not one of the nodes " + nodes.keySet());
        }
        return node;
    }

    @Override
    public List<String> nodes() {
        return targets;
    }

    @Override
    public List<List<String>> clusters() {
        return groups.stream()
                .map(world.isFixed() ? Group::machines : Group::participants)
                .toList();
    }

    @Override
    public List<String> spared(String fault) {
        return sparedByFault.computeIfAbsent(
                fault,
                absent -> machines.stream()
                        .filter(id -> roles.spares(roleOf(id), fault))
                        .toList());
    }

    @Override
    public List<String> services() {
        var exposed = stubs().filter(id -> !spared(Faults.SERVICES).contains(id));
        return Stream.concat(simulation.serviceIds().stream(), exposed).toList();
    }

    @Override
    public List<String> clients() {
        return exposedClients;
    }

    @Override
    public List<String> outdated() {
        return outdated;
    }

    @Override
    public void upgrade(String id) {
        var newer = roles.of(known(id))
                .flatMap(SimulatedRole::newerVersion)
                .orElseThrow(() -> new IllegalArgumentException(
                        id + " has no newer version; call upgradesTo on its SimulatedRole"));
        outdated.remove(id);
        newer.installOn(node(id));
    }

    /** Shuts a node down gracefully, and starts it when it has ended. */
    void restartGracefully(String id, String description) {
        var node = node(id);
        scripted.disturb();
        log.describe(id + " " + description);
        node.shutDown();
        node.start();
    }

    @Override
    public Agenda agenda() {
        return agenda;
    }

    @Override
    public ClusterActivity activity() {
        return activity;
    }

    @Override
    public boolean allows(String fault) {
        return allowed.contains(fault);
    }

    @Override
    public List<Outage> outages() {
        return simulation.outages();
    }

    /** Returns those of the {@link #outages} that the role of a node allows. */
    List<Outage> outagesOf(String id) {
        return outages().stream()
                .filter(outage ->
                        outage.faultNames().noneMatch(fault -> spared(fault).contains(id)))
                .toList();
    }

    @Override
    public Optional<SimulatedNode<?, ?>> simulated(String id) {
        return Optional.of(node(id));
    }

    @Override
    public void kill(String id) {
        node(id).crash();
    }

    @Override
    public void wipe(String id) {
        node(id).wipe();
    }

    @Override
    public void restart(String id) {
        node(id).start();
    }

    @Override
    public void pause(String id) {
        node(id).pause();
    }

    @Override
    public void resume(String id) {
        node(id).resume();
    }

    /** Schedules the planned faults, and starts the nemesis. */
    void startFaults() {
        var script = world.script();
        if (simulation.plan().isEmpty()) { // then it is a property of every run, and not one of its faults
            machines.forEach(id -> node(id).restartClockWithNode());
        }
        scripted.follow(script.plan(), script.timeLimitNanos());
        Function<String, FaultType> types = name -> operators.bind(Operators.named(name));
        var kinds = world.nemesis().stream().map(types).toList();
        if (world.isFixed()) {
            nemesis.healInOrderOf(kinds);
            nemesis.follow(script.faults(), types);
        } else {
            nemesis.staggerStarts();
            if (world.isGuided()) {
                nemesis.startGuided(kinds, streams, !World.isEarly(streams), node -> {});
            } else {
                nemesis.start(kinds, streams);
            }
        }
    }

    /** Returns the faults that the nemesis has injected. */
    List<ScheduledFault> strikes() {
        return nemesis.strikes();
    }

    private void struck(Nemesis.Step step) {
        log.struck(step);
        // Fault points count when they fire.
        if (step.begins() && !step.isSkipped() && !step.fault().equals(Faults.FAULT_POINTS)) {
            log.totals().injected(step.fault(), 1);
        }
    }

    private void changed(Nemesis.Step step) {
        log.totals().injected(step.fault(), step.begins() ? 1 : 0);
        log.totals().committed(step.fault(), step.description().equals(Operators.COMMITTED) && !step.begins() ? 1 : 0);
    }

    /** Returns the faults that a plan or the scenario names one by one. */
    ScriptedFaults scripted() {
        return scripted;
    }

    @Override
    public boolean corrupt(String id, double where) {
        return operators.toleratesCorruption(id) && FaultTarget.super.corrupt(id, where);
    }

    /** Checks that an id denotes a participant or a client. The shrinker may have removed a node that a fault names. */
    private String known(String id) {
        if (!nodes.containsKey(id) && !SimulatedNetwork.isClient(id) && !world.isFixed()) {
            throw new IllegalArgumentException(id + " is not one of the nodes " + nodes.keySet());
        }
        return id;
    }

    /** Heals all faults, restarts crashed nodes, and cancels the faults that are still to come. */
    void healAll() {
        nemesis.stop();
        scripted.healAll(List.copyOf(nodes.keySet()));
    }

    /** Restarts nodes that stopped after the faults were healed, because they learned late of a failed sync. */
    void restartStopped(List<String> except) {
        nodes.forEach((id, node) -> {
            if (!node.isUp() && !node.isSwitchedOff() && !except.contains(id)) {
                scripted.heal(new Fault.Restart(id));
            }
        });
    }

    /** Forwards network events to the trace and to the scenario's observers. */
    private final class Messages implements SimulatedNetwork.Observer {
        @Override
        public void sent(long number, Letter letter) {

            observers.forEach(observer -> observer.sent(number, letter));
        }

        @Override
        public void received(long number, Letter letter) {
            observers.forEach(observer -> observer.received(number, letter));
        }

        @Override
        public void taken(long number, Letter letter) {
            observers.forEach(observer -> observer.taken(number, letter));
        }

        @Override
        public void dropped(long number, Letter letter, String reason) {
            observers.forEach(observer -> observer.dropped(number, letter, reason));
        }
    }

    private final class NodeWatcher implements SimulatedNode.Watcher {
        private final String role;
        private final boolean isInCluster;

        NodeWatcher(String role, boolean isInCluster) {
            this.role = role;
            this.isInCluster = isInCluster;
        }

        @Override
        public Optional<ReplicaComparison> replicas() {
            return isInCluster && simulation.checksReplicas()
                    ? Optional.of(replicasByRole.computeIfAbsent(role, absent -> log.newReplicaComparison()))
                    : Optional.empty();
        }

        @Override
        public void stepped(SimulatedNode<?, ?> node) {
            invariants.check(role, node).ifPresent(broken -> failed(node.id(), broken));
            if (isInCluster) {
                activity.stepped(node);
                log.coverage().ifPresent(coverage -> coverage.stepped(node));
            }
        }

        @Override
        public boolean isRemote(Letter letter) {
            return SimulatedCluster.this.isRemote(letter);
        }

        @Override
        public boolean wantsEarlySnapshots() {
            return isInCluster && simulation.takesEarlySnapshots();
        }

        @Override
        public void failed(String node, Throwable failure) {
            log.failed(node, failure);
        }

        @Override
        public void sometimes(String name, boolean condition) {
            log.totals().sometimes().record(name, condition);
        }

        @Override
        public void faultPoint(String node, String name) {
            log.faultPoint(node, name);
            log.totals().injected(Faults.FAULT_POINTS, 1);
        }

        @Override
        public void stopped(String node, StorageException failure) {
            log.event("stopped", node + ": " + failure.getMessage());
        }

        @Override
        public void disk(String node, String what) {
            log.event("disk", node + " " + what);
        }
    }
}
