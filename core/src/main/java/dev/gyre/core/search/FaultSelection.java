package dev.gyre.core.search;

import dev.gyre.core.harness.Draws;
import dev.gyre.core.nemesis.Faults;
import dev.gyre.core.simulation.RandomStreams;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Stream;

/**
 * The faults that a test allows, of which each seed draws some. This is swarm testing: a subset per seed keeps a
 * disruptive fault from masking the effects of the others.
 *
 * @param names faults and groups of faults, as the user has named them. A fault after a minus sign is left out of the groups
 */
public record FaultSelection(List<String> names) {
    /** The group of the faults that a node with a disk should tolerate. */
    public static final String ALL = "all";

    /** The group of the faults that never stop a node. */
    public static final String WITHOUT_CRASHES = "without-crashes";

    /** The faults of {@link #ALL}, in the order in which they are drawn. */
    private static final List<String> ALL_FAULTS = Stream.concat(
                    Faults.names().stream(), Faults.simulatedNames().stream())
            .toList();

    private static final String EXCEPT = "-";

    /** One seed in this many has a {@linkplain #further further} fault. */
    private static final int SEEDS_PER_FURTHER_FAULT = 3;

    private static final List<String> AIMED = List.of("leader", "ambush");

    /** The mean numbers of the kinds of faults in a seed. Few make a clear story, and many make unlikely coincidences. */
    private static final List<Integer> KINDS_PER_SEED = List.of(2, 4, 4, 8);

    /** Copies the names. */
    public FaultSelection {
        names = List.copyOf(names);
    }

    /** Parses names that are separated by commas. */
    public static FaultSelection parse(String text) {
        return new FaultSelection(
                text.isBlank()
                        ? List.of()
                        : Stream.of(text.split(",", -1)).map(String::strip).toList());
    }

    /**
     * Throws an {@link IllegalArgumentException} for an unknown name.
     *
     * @param further the names that the caller accepts besides those of {@link Faults}
     */
    public void requireKnown(List<String> further) {
        if (!excluded().isEmpty() && !hasGroup()) {
            throw new IllegalArgumentException("the faults " + names + " have no group from which to leave out "
                    + excluded().getFirst() + "; begin with " + ALL + " or " + WITHOUT_CRASHES);
        }
        for (var name : Stream.concat(named().stream(), excluded().stream()).toList()) {
            if (Faults.named(name).isEmpty() && !further.contains(name)) {
                throw Faults.unknown(
                        name,
                        Stream.concat(further.stream(), Stream.of(ALL, WITHOUT_CRASHES))
                                .toList());
            }
        }
    }

    /** Returns this selection without a name. */
    public FaultSelection without(String name) {
        return new FaultSelection(
                names.stream().filter(other -> !other.equals(name)).toList());
    }

    /** Returns the faults that are named one by one, and that a sweep must therefore inject. */
    public List<String> named() {
        return names.stream()
                .filter(name -> !isGroup(name) && !name.startsWith(EXCEPT))
                .distinct()
                .toList();
    }

    /** Returns the faults that are left out. */
    public List<String> excluded() {
        return names.stream()
                .filter(name -> name.startsWith(EXCEPT))
                .map(name -> name.substring(EXCEPT.length()))
                .toList();
    }

    /** To kill a node includes killing its process, so leaving out the one leaves out the other. */
    private boolean isLeftOut(String fault) {
        return names.contains(EXCEPT + fault)
                || (fault.equals(Faults.KILL_PROCESS) && isLeftOut(Faults.KILL) && !names.contains(fault));
    }

    private boolean hasGroup() {
        return names.stream().anyMatch(FaultSelection::isGroup);
    }

    /** Returns whether only partitions are selected. As in Maelstrom, nodes then stay up and reachable by clients. */
    public boolean leavesNodesUp() {
        return names.stream().allMatch("partition"::equals);
    }

    /** Returns the selected faults, given the members of {@link #ALL}. */
    public List<String> expand(List<String> all) {
        return names.stream()
                .flatMap(name -> switch (name) {
                    case ALL -> all.stream();
                    case WITHOUT_CRASHES -> all.stream().filter(fault -> !Faults.mayCrash(fault));
                    default -> Stream.of(name);
                })
                .filter(name -> !name.startsWith(EXCEPT) && !isLeftOut(name))
                .distinct()
                .toList();
    }

    /**
     * Returns the faults that only a group selects, among some that {@link #allowed} omits because they do not apply to
     * every test.
     */
    public List<String> further(List<String> applicable) {
        return expand(applicable).stream().filter(name -> !names.contains(name)).toList();
    }

    /** Draws the {@link #further} faults of one run. A guided run has fewer, because they would starve its guide. */
    public List<String> drawFurther(RandomStreams streams, World world, List<String> applicable) {
        int odds = SEEDS_PER_FURTHER_FAULT * (world.isGuided() ? 2 : 1);
        return further(applicable).stream()
                .filter(name -> streams.fork("swarm " + name).nextInt(odds) == 1)
                .toList();
    }

    /** Returns whether a fault may occur under this selection. */
    public boolean selects(String fault) {
        return expand(List.of(fault)).contains(fault) || allowed().contains(fault);
    }

    /** Returns the faults that a simulation may draw. To kill a node may mean to kill only its process. */
    public List<String> allowed() {
        var allowed = new LinkedHashSet<>(expand(ALL_FAULTS));
        if (allowed.contains(Faults.KILL) && !excluded().contains(Faults.KILL_PROCESS)) {
            allowed.add(Faults.KILL_PROCESS);
        }
        return List.copyOf(allowed);
    }

    /**
     * Draws the faults of one run.
     *
     * @param keepsNamed whether all {@linkplain #named named} faults are among them
     */
    public List<String> draw(RandomStreams streams, World world, boolean keepsNamed) {
        var random = streams.fork("swarm");
        var allowed = allowed();
        var chosen = new ArrayList<>(allowed);
        if (allowed.isEmpty()) {
            return chosen;
        }
        if (world.isGuided()) {
            return Faults.drawGuided(allowed, random);
        }
        double share = hasGroup() ? (double) Draws.oneOf(random, KINDS_PER_SEED) / allowed.size() : 0.5;
        chosen.removeIf(name -> random.nextDouble() >= share * weight(name) && !(keepsNamed && names.contains(name)));
        if (chosen.isEmpty()) {
            chosen.add(Draws.oneOf(random, allowed));
        }
        if (world.hasLongOutage() && !excluded().contains(Faults.LONG_OUTAGE) && !chosen.contains(Faults.LONG_OUTAGE)) {
            chosen.add(Faults.LONG_OUTAGE);
        }
        return chosen;
    }

    /**
     * Returns whether a seed may be guided. One that keeps the named faults is not, because a guide may find no moment
     * for them.
     */
    public boolean mayBeGuided(boolean keepsNamed) {
        return (!keepsNamed || named().isEmpty()) && allowed().stream().anyMatch(Faults::canBeGuided);
    }

    /** Favours the faults that aim, because they cause the changes of leader in which most bugs of replication lie. */
    private double weight(String name) {
        return names.contains(ALL) && AIMED.contains(name) ? 2 : 1;
    }

    private static boolean isGroup(String name) {
        return name.equals(ALL) || name.equals(WITHOUT_CRASHES);
    }
}
