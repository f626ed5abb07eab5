package dev.gyre.bench.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Service;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Simulation;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SubjectTest {
    @Test
    void catalogueHasNinetyDistinctBugs() {
        assertThat(Subject.bugs()).extracting(Subject::name).hasSize(90).doesNotHaveDuplicates();
    }

    @Test
    void everyBugHasAFaultyLine() throws IOException {
        for (var subject : Subject.bugs()) {
            assertThat(subject.faultyLines(Path.of("src/main/java")))
                    .as(subject.name())
                    .isNotEmpty();
        }
    }

    @Test
    void everyServiceStartsWithEachOfItsBugsAndWithNone() {
        var subjects = Stream.concat(Subject.bugs().stream(), Subject.controls().stream())
                .filter(subject -> !subject.isApplication())
                .toList();
        var started = new ArrayList<Subject>();
        for (var subject : subjects) {
            var service = (ParameterizedType) subject.program().getGenericInterfaces()[0];
            start(subject, (Class<?>) service.getActualTypeArguments()[0], started);
        }
        assertThat(started).hasSameElementsAs(subjects);
    }

    private static <M> void start(Subject subject, Class<M> payloads, List<Subject> started) {
        Simulation.<M, Object>of(payloads, node -> {
                    var service = construct(subject, node);
                    started.add(subject);
                    return service;
                })
                .nodes(1)
                .arguments(subject.arguments().toArray(String[]::new))
                .faults(FaultPlan.NONE)
                .chaos(Duration.ofMillis(1))
                .settle(Duration.ofMillis(1))
                .run(1, run -> {});
    }

    @SuppressWarnings("unchecked") // M was read from the declaration of the service
    private static <M> Service<M, Object> construct(Subject subject, NodeContext<M, Object> node) {
        try {
            return (Service<M, Object>)
                    subject.program().getConstructor(NodeContext.class).newInstance(node);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot construct " + subject.name(), e);
        }
    }
}
