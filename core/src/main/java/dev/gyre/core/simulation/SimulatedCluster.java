package dev.gyre.core.simulation;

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
import java.util.List;
import java.util.Optional;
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
    private final Layout layout;
    private final SimulatedNodes nodes;
    private final List<SimulatedNetwork.Observer> observers = new ArrayList<>();
    private final ScenarioWorld world;
    private final List<String> targets;
    private final List<String> allowed;
    private final Agenda agenda;
    private final ClusterActivity activity;
    private final Nemesis nemesis;
    private final ScriptedFaults scripted;
    private final Operators operators;
    private int clientCount;

    SimulatedCluster(Simulation<?, ?> simulation, ScenarioWorld world, RandomStreams streams, RunLog log) {
        this.simulation = simulation;
        this.streams = streams;
        this.log = log;
        this.timeline = log.timeline();
        this.roles = simulation.roles();
        this.groups = world.script().groups();
        this.layout = new Layout(roles, groups);
        this.machines = layout.nodes();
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
        var options = new SimulatedNodes.Options(
                simulation.checksReplicas(),
                simulation.takesEarlySnapshots(),
                !simulation.services().isEmpty());
        this.nodes = new SimulatedNodes(layout, simulation.program(), log, streams, log::failed, options);
        nodes.watchSteps(activity::stepped);
        observers.add(activity);
        observers.addAll(log.start());
    }

    /** Attaches all participants and then starts them, because a service may send messages from its factory. */
    void start() {
        var participants = new ArrayList<SimulatedNode<?, ?>>();
        simulation.services().forEach(it -> participants.add(nodes.addService(it.id(), it.version(), network::send)));
        var clusters = new ArrayList<>(layout.clusters());
        clusters.add(clusters.removeFirst()); // the role that clients call starts last
        clusters.forEach(ids -> ids.forEach(id -> participants.add(nodes.add(id, List.of(), network::send))));
        participants.forEach(node -> network.attach(node.id(), node));
        roles.requirePeersAmong(machines);
        layout.configure(network);
        for (var link : simulation.linkLatencies()) {
            idsOf(link.one())
                    .forEach(one ->
                            idsOf(link.other()).forEach(other -> network.useLatency(one, other, link.latency())));
        }
        var founders = world.script().all(Group::founders);
        machines.stream().filter(id -> !founders.contains(id)).forEach(id -> node(id).switchOff());
        boolean encodes = world.encodesMessages() && simulation.encodesMessages();
        if (encodes) {
            log.list("messages are encoded as JSON");
        }
        nodes.equip(encodes, world.isGuided(), world.nemesis().contains(Faults.KILL_PROCESS));
        participants.forEach(SimulatedNode::start);
        findOperators();
    }

    /** Returns the participants for which a name stands. A numbered node may exist only in some seeds. */
    private List<String> idsOf(String name) {
        return roles.named(name)
                .map(role -> group(name).machines())
                .orElseGet(() -> List.of(roles.own().isEmpty() && SimulatedNetwork.isNode(name) ? name : known(name)));
    }

    private Group group(String role) {
        return groups.stream()
                .filter(group -> group.role().equals(role))
                .findFirst()
                .orElseThrow();
    }

    /** Gives an operator to each role that has a plan, or that supports an allowed fault which needs one, drawn or not. */
    private void findOperators() {
        var needed = Operators.FAULTS.stream().filter(this::allows).toList();
        for (var group : groups) {
            if (group.administration().isPresent()) {
                scripted.disturb();
                operators.add(
                        group.machines(),
                        group.founders(),
                        group.administration().get());
            } else if (layout.administrable(needed).contains(group.founders())) {
                var unused = operators.addIfOffered(group.founders());
            }
        }
        if (!needed.isEmpty() && operators.isEmpty()) {
            throw new UnsupportedFault(
                    "the nodes do not support the fault " + needed.getFirst()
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
                ? group.machines().stream()
                        .filter(id -> !node(id).isSwitchedOff())
                        .toList()
                : group.founders();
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

    SimulatedNode<?, ?> node(String id) {
        return nodes.get(id);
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
        return layout.spared(fault);
    }

    @Override
    public List<String> services() {
        var exposed =
                layout.stubs().stream().filter(id -> !spared(Faults.SERVICES).contains(id));
        return Stream.concat(simulation.services().stream().map(Simulation.AddedService::id), exposed)
                .toList();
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
        if (!nodes.ids().contains(id) && !SimulatedNetwork.isClient(id) && !world.isFixed()) {
            throw new IllegalArgumentException(id + " is not one of the nodes " + nodes.ids());
        }
        return id;
    }

    /** Heals all faults, restarts crashed nodes, and cancels the faults that are still to come. */
    void healAll() {
        nemesis.stop();
        scripted.healAll(nodes.ids());
    }

    /** Restarts nodes that stopped after the faults were healed, because they learned late of a failed sync. */
    void restartStopped(List<String> except) {
        nodes.ids().forEach(id -> {
            if (!node(id).isUp() && !node(id).isSwitchedOff() && !except.contains(id)) {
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
}
