package dev.gyre.stream.graph;

import dev.gyre.stream.time.TimeGroup;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Divides the stages of a job that read sources or assign timestamps into {@link TimeGroup}s. */
public final class TimeGroups {
    private TimeGroups() {}

    /** Returns the groups of a job, in the order of their first stages. */
    public static List<TimeGroup> of(Plan plan) {
        var generators =
                plan.vertices().stream().filter(EventTimeChecks::isGenerator).toList();
        var meetings = Stream.concat(
                        generators.stream(),
                        plan.vertices().stream()
                                .filter(vertex -> vertex.inputs().size() > 1))
                .map(EventTimeChecks::timekeepersOf)
                .filter(meeting -> !meeting.isEmpty())
                .distinct()
                .toList();
        var groups = new ArrayList<NavigableSet<Integer>>();
        for (var stage : plan.stages()) {
            if (stage.root().part() instanceof Vertex.Part.Reads) {
                groups.add(new TreeSet<>(List.of(stage.index())));
            }
        }
        for (var meeting : meetings) {
            var joined = new TreeSet<Integer>();
            meeting.forEach(generator -> joined.add(stageOf(plan, generator)));
            var overlapping = groups.stream()
                    .filter(group -> !Collections.disjoint(group, joined))
                    .toList();
            groups.removeAll(overlapping);
            overlapping.forEach(joined::addAll);
            groups.add(joined);
        }
        return groups.stream()
                .sorted(Comparator.comparing(NavigableSet::first))
                .map(stages -> group(plan, stages, generators, meetings))
                .toList();
    }

    private static TimeGroup group(
            Plan plan, NavigableSet<Integer> stages, List<Vertex> generators, List<List<Vertex>> meetings) {
        var own = generators.stream()
                .filter(generator -> stages.contains(stageOf(plan, generator)))
                .toList();
        return new TimeGroup(
                List.copyOf(stages),
                own.stream()
                        .map(generator -> new TimeGroup.Timed(
                                stageOf(plan, generator), generator.id(), advancesWhenIdle(generator)))
                        .toList(),
                meetings.stream()
                        .filter(own::containsAll)
                        .map(meeting -> meeting.stream().map(own::indexOf).toList())
                        .toList());
    }

    private static int stageOf(Plan plan, Vertex vertex) {
        return plan.stages().stream()
                .filter(stage -> stage.root().equals(vertex.root()))
                .findFirst()
                .orElseThrow()
                .index();
    }

    private static boolean advancesWhenIdle(Vertex vertex) {
        return vertex.part() instanceof Vertex.Part.Applies(EventTimeChecks.WatermarkFactory factory)
                && factory.bounds().advancesWhenIdle();
    }
}
