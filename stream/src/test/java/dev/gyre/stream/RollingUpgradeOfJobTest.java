package dev.gyre.stream;

import static dev.gyre.stream.ClusterScript.NODES;
import static dev.gyre.stream.WordFiles.counts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.control.JobProblem;
import dev.gyre.stream.io.Sinks;
import dev.gyre.stream.node.ProgramStatus;
import dev.gyre.testsupport.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests, in the simulator, the replacement of a running job's program, one node at a time. */
@Slow
class RollingUpgradeOfJobTest {
    private WordFiles files;
    private Job old;

    @BeforeEach
    void writeInput(@TempDir Path folder) throws IOException {
        files = new WordFiles(folder);
        files.append("in", "a");
        old = files.counting(files.following("in"), "out");
    }

    /** Returns the old program with a further branch, which collects the lines of another folder. */
    private Job tapped(List<String> seen) {
        return Job.named("words", 8, flow -> {
            files.count(flow, "trees", files.following("in"), "out");
            flow.source("tap", files.following("tapped")).sink("seen", Sinks.forEach(seen::add));
        });
    }

    @Test
    void jobSwitchesOnceWhenAMajorityHasTheNewProgram() throws IOException {
        files.append("tapped", "a");
        var seen = new ArrayList<String>();
        var next = tapped(seen);
        new ClusterScript(3, node -> old)
                .then(cluster -> cluster.replaceProgram("n2", next, "--job-version", "2"))
                .then(cluster -> {
                    assertThat(cluster.status().programs())
                            .extracting(ProgramStatus::version, ProgramStatus::state, ProgramStatus::nodes)
                            .containsExactly(
                                    tuple(null, "current", List.of("n0", "n1")), tuple("2", "accepted", List.of("n2")));
                    assertThat(seen).isEmpty();
                    files.append("in", "a");
                    cluster.replaceProgram("n1", next, "--job-version", "2");
                })
                .then(cluster -> {
                    assertThat(cluster.status().workers()).containsExactly("n1", "n2");
                    files.append("in", "a");
                    cluster.replaceProgram("n0", next, "--job-version", "2");
                })
                .then(cluster -> {
                    assertThat(cluster.status().workers()).isEqualTo(NODES);
                    assertThat(cluster.status().generation()).isEqualTo(2);
                    assertThat(cluster.notices()).isEmpty();
                    assertThat(seen).hasSize(8);
                    assertThat(files.committed("out")).isEqualTo(counts(1, 3));
                })
                .play();
    }

    @Test
    void refusedProgramNeverTakesOverEvenFromAMinority() {
        var renamed = Job.named("words", 8, flow -> files.count(flow, "woods", files.following("in"), "out"));
        new ClusterScript(3, node -> old)
                .then(cluster -> cluster.replaceProgram("n2", renamed))
                .then(cluster -> cluster.replaceProgram("n1", renamed))
                .then(cluster -> {
                    assertThat(cluster.status().programs())
                            .extracting(ProgramStatus::state)
                            .containsExactly("current", "refused");
                    assertThat(cluster.notices()).contains("n1", JobProblem.PROGRAM_REFUSED.id(), "\"trees");
                    assertThat(cluster.status().generation()).isEqualTo(1);
                    cluster.stop("n0");
                })
                .then(cluster -> {
                    assertThat(cluster.status().phase()).isEqualTo("starting");
                    cluster.restart("n0", old);
                    files.append("in", "a");
                })
                .then(cluster -> {
                    assertThat(cluster.status().workers()).containsExactly("n0");
                    assertThat(files.committed("out")).isEqualTo(counts(1, 2));
                })
                .play();
    }

    @Test
    void jobReturnsToTheOldProgramIfTheNewOneFailsBeforeItsFirstSnapshot() throws IOException {
        files.append("tapped", "a");
        var failing = Job.named("words", 8, flow -> {
            files.count(flow, "trees", files.following("in"), "out");
            flow.source("tap", files.following("tapped")).sink("seen", Sinks.forEach(word -> {
                throw new PermanentFailure("seen", "has no table");
            }));
        });
        new ClusterScript(3, node -> old)
                .then(cluster -> cluster.replaceProgram("n2", failing))
                .then(cluster -> cluster.replaceProgram("n1", failing))
                .then(cluster -> files.append("in", "a"))
                .then(cluster -> {
                    assertThat(cluster.status().workers()).containsExactly("n0");
                    assertThat(cluster.status().generation()).isEqualTo(3);
                    assertThat(cluster.notices()).contains(JobProblem.PROGRAM_REFUSED.id(), "has no table");
                    assertThat(files.committed("out")).isEqualTo(counts(1, 2));
                })
                .play();
    }

    @Test
    void sourceCanBeDroppedAndIsReadAnewWhenItIsAddedAgain() throws IOException {
        files.append("tapped", "a");
        var seen = new ArrayList<String>();
        var without = Job.named("words", 8, flow -> {
            flow.dropState("tap");
            files.count(flow, "trees", files.following("in"), "out");
        });
        new ClusterScript(3, node -> tapped(seen))
                .then(cluster -> NODES.stream().skip(1).forEach(node -> cluster.replaceProgram(node, without)))
                .then(cluster -> cluster.replaceProgram("n0", without))
                .then(cluster -> files.append("in", "a"))
                .then(cluster -> {
                    assertThat(files.committed("out")).isEqualTo(counts(1, 2));
                    assertThat(seen).hasSize(8);
                    cluster.restartAll(tapped(seen));
                })
                .then(cluster -> assertThat(seen).hasSize(16))
                .play();
    }
}
