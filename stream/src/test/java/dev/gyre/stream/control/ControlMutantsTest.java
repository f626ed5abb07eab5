package dev.gyre.stream.control;

import dev.gyre.stream.Mutant;
import dev.gyre.stream.MutantList;
import dev.gyre.testsupport.ReleaseCheck;
import dev.gyre.testsupport.Slow;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the simulation of the control plane detects planted bugs. */
class ControlMutantsTest {
    private static final MutantList MUTANTS = MutantList.of("control.ControlSimulation#check", 500, Mutant.table("""
            18 ¦ control/JobState              ¦ if (operation.isPresent())                                     ¦ if (false)
            8  ¦ control/JobState              ¦ && snapshot.finishedSources()                                  ¦ || snapshot.finishedSources()
            1  ¦ control/JobState              ¦ requests.restore(image.requests());                            ¦
            3  ¦ control/GenerationTransitions ¦ incarnation <= known.get().incarnation()                       ¦ incarnation < known.get().incarnation()
            2  ¦ control/GenerationTransitions ¦ job.broken(worker, "worker " + worker + " is lost")            ¦ Optional.<Decision>empty()
            1  ¦ control/GenerationTransitions ¦ job.broken(worker, "worker " + worker + " restarted as incarnation " + incarnation) ¦ Optional.<Decision>empty()
            4  ¦ control/GenerationTransitions ¦ start.generation() != job.generation + 1                       ¦ start.generation() < job.generation
            2  ¦ control/GenerationTransitions ¦ job.partitions.rewind(                                         ¦ List.copyOf(
            8  ¦ control/GenerationTransitions ¦ job.partitions.move(job.partitions.shares(job.workersNow()));  ¦
            40 ¦ control/WorkerRegistry        ¦ if (!isAlive(worker))                                          ¦ if (!incarnations.containsKey(worker))
            2  ¦ control/RescaleTransitions    ¦ lastVersion = begin.version();                                 ¦ lastVersion = begin.version(); job.partitions.move(job.partitions.shares(List.copyOf(next)));
            2  ¦ control/SnapshotTransitions   ¦ snapshot.finished(),                                           ¦ job.partitions.finished(),
            2  ¦ control/SnapshotTransitions   ¦ garbage.removeAll(kept.objects())                              ¦ kept.parts().forEach(part -> garbage.remove(part.object()))
            2  ¦ control/WorkerReports         ¦ containsAll(rescaling.participants())                          ¦ containsAll(rescaling.workers())
            1  ¦ control/RequestState          ¦ case DONE -> Optional.of(new Answer.Done(                      ¦ case DONE -> Optional.of(new Answer.Failed(
            5  ¦ control/PartitionPlacement    ¦ while (held.size() > even + (i < odd ? 1 : 0))                 ¦ while (held.size() > even + 2)
            77 ¦ control/ControlEntryPlanner   ¦ hasLasted(settings.snapshotTimeout(), nowNanos)                ¦ operation.age(state.operation(), nowNanos) < 0
            1  ¦ control/Coordinator           ¦ isProposing = false;                                           ¦ isProposing = outcome == ControlInput.ProposalOutcome.UNKNOWN;
            2  ¦ control/Coordinator           ¦ && nowNanos - solicitedNanos                                   ¦ || nowNanos - solicitedNanos
            """));

    @Test
    void quotationsMatchTheSource() {
        MUTANTS.assertQuotationsMatch();
    }

    @Test
    @Slow
    void firstMutantIsDetected(@TempDir Path folder) throws Exception {
        MUTANTS.assertFirstIsDetected(folder);
    }

    @ReleaseCheck
    @TestFactory
    Stream<DynamicTest> everyMutantIsDetected(@TempDir Path folder) {
        return MUTANTS.allTests(folder);
    }
}
