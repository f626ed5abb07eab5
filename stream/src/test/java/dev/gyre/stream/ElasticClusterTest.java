package dev.gyre.stream;

import static dev.gyre.stream.ClusterScript.NODES;
import static dev.gyre.stream.WordFiles.counts;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Administration;
import dev.gyre.core.Outcome;
import dev.gyre.stream.control.JobProblem;
import dev.gyre.stream.control.Request;
import dev.gyre.stream.node.JobControl;
import dev.gyre.stream.node.JobMessage;
import dev.gyre.stream.node.MembershipAdminMessage;
import dev.gyre.stream.node.MembershipAdminMessage.AddNode;
import dev.gyre.stream.node.MembershipAdminMessage.RemoveNode;
import dev.gyre.testsupport.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests, in the simulator, a cluster whose nodes come and go. */
@Slow
class ElasticClusterTest {
    private WordFiles files;
    private Job job;

    @BeforeEach
    void writeInput(@TempDir Path folder) throws IOException {
        files = new WordFiles(folder);
        files.append("in", "a");
        job = files.counting(files.following("in"), "out");
    }

    private ClusterScript script(int workers) {
        return new ClusterScript(workers, node -> job);
    }

    @Test
    void newNodeWorksOnceItIsAdded() {
        script(3)
                .withEmptyMachines()
                .then(cluster -> cluster.start("n3", job, NODES))
                .then(cluster -> {
                    assertThat(cluster.status().alive()).isEqualTo(NODES);
                    assertThat(cluster.status("n3").findings())
                            .singleElement()
                            .asString()
                            .contains(JobProblem.JOB_STATE_UNKNOWN.id());
                    cluster.send("n0", new AddNode("n3", Optional.empty()));
                })
                .then(cluster -> cluster.send(new JobControl.Rescale(4)))
                .then(cluster -> files.append("in", "b"))
                .then(cluster -> {
                    assertThat(cluster.status("n3").workers()).containsExactly("n0", "n1", "n2", "n3");
                    assertThat(cluster.status().desiredWorkers()).isEqualTo(4);
                    assertThat(cluster.status().generation()).isEqualTo(1);
                    assertThat(files.committed("out")).isEqualTo(counts(1, 2));
                })
                .play();
    }

    /** A change of leader during its admission leaves a node in this state. */
    @Test
    void memberOfOnlyTheJobsGroupJoinsThatOfTheSnapshots() {
        script(3)
                .withEmptyMachines()
                .then(cluster -> {
                    cluster.start("n3", job, NODES, Administration.JOIN);
                    cluster.relay(new MembershipAdminMessage.ChangeGroup("job", "n3", false, Optional.empty()));
                })
                .then(cluster -> cluster.send(new JobControl.Rescale(4)))
                .then(cluster -> files.append("in", "b"))
                .then(cluster -> {
                    assertThat(cluster.status().workers()).contains("n3");
                    assertThat(files.committed("out")).isEqualTo(counts(1, 2));
                })
                .play();
    }

    @Test
    void everyFounderCanBeReplacedUnderAnotherName() {
        script(3)
                .withEmptyMachines()
                .then(cluster -> {
                    cluster.start("n3", job, List.of("n0", "n2"), Administration.JOIN);
                    cluster.start("n4", job, List.of("n2"), "--founders", "n0,n1,n2");
                    cluster.send("n2", new AddNode("n3", Optional.empty()));
                    cluster.send("n2", new AddNode("n4", Optional.empty()));
                })
                .then(cluster -> cluster.send("n3", new RemoveNode("n1")))
                .then(cluster -> cluster.send("n3", new RemoveNode("n0")))
                .then(cluster -> cluster.loseDisk("n4"))
                .then(cluster -> cluster.send("n3", new RemoveNode("n2")))
                .then(cluster -> {
                    NODES.forEach(cluster::stop);
                    files.append("in", "a");
                })
                .then(cluster -> {
                    assertThat(cluster.status().workers()).containsExactlyInAnyOrder("n3", "n4");
                    assertThat(cluster.status().generation())
                            .as("one recovery, for the lost disk")
                            .isEqualTo(2);
                    assertThat(files.committed("out")).isEqualTo(counts(1, 2));
                })
                .play();
    }

    @Test
    void joiningNodesNeverFoundACluster() {
        script(1)
                .withEmptyMachines()
                .then(cluster -> List.of("n3", "n4")
                        .forEach(node -> cluster.start(node, job, List.of("n3", "n4"), Administration.JOIN)))
                .then(cluster -> {})
                .then(cluster -> {
                    assertThat(cluster.status("n3").quorum()).isFalse();
                    cluster.send("n0", new AddNode("n3", Optional.empty()));
                })
                .then(cluster -> assertThat(cluster.status("n3").alive()).containsExactly("n0", "n1", "n2", "n3"))
                .play();
    }

    @Test
    void addedNodesBecomeVoters() {
        script(3)
                .withEmptyMachines()
                .then(cluster -> List.of("n3", "n4").forEach(node -> {
                    cluster.start(node, job, NODES, Administration.JOIN);
                    cluster.send("n0", new AddNode(node, Optional.empty()));
                }))
                .then(cluster -> {
                    cluster.stop("n0");
                    cluster.stop("n1");
                    files.append("in", "a");
                })
                .then(cluster -> assertThat(files.committed("out")).isEqualTo(counts(1, 2)))
                .play();
    }

    @Test
    void drainedNodeLeavesAndReturnsWithoutARecovery() {
        script(3)
                .then(cluster -> cluster.shutDown("n2"))
                .then(cluster -> {
                    assertThat(cluster.status().workers()).containsExactly("n0", "n1");
                    assertThat(cluster.notices()).contains(JobProblem.TOO_FEW_WORKERS.id(), "2", "3");
                    cluster.restart("n2", job);
                    files.append("in", "a");
                })
                .then(cluster -> {
                    assertThat(cluster.status().workers()).isEqualTo(NODES);
                    assertThat(cluster.status().generation()).isEqualTo(1);
                    assertThat(cluster.notices()).isEmpty();
                    assertThat(files.committed("out")).isEqualTo(counts(1, 2));
                })
                .play();
    }

    @Test
    void jobGrowsBackAfterACrash() {
        script(3)
                .then(cluster -> cluster.stop("n2"))
                .then(cluster -> cluster.restart("n2", job))
                .then(cluster -> {
                    assertThat(cluster.status().workers()).isEqualTo(NODES);
                    assertThat(cluster.status().generation()).isEqualTo(2);
                })
                .play();
    }

    @Test
    void rescaleToTheCurrentSizeBecomesTheDesiredOne() {
        script(3)
                .then(cluster -> cluster.stop("n0"))
                .then(cluster -> cluster.send(new JobControl.Rescale(2)))
                .then(cluster -> cluster.restart("n0", job))
                .then(cluster -> {
                    assertThat(cluster.status().workers()).containsExactly("n1", "n2");
                    cluster.send(new JobControl.RescaleOnto(List.of("n0")));
                })
                .then(cluster -> {
                    assertThat(cluster.status().workers()).containsExactly("n0");
                    assertThat(cluster.status().desiredWorkers()).isEqualTo(1);
                })
                .play();
    }

    @Test
    void suspendedJobResumesWithANodeGone() {
        script(3)
                .then(cluster -> {
                    cluster.stop("n0");
                    cluster.send("n2", new RemoveNode("n0"));
                })
                .then(cluster -> cluster.send(new JobMessage.Asked(new Request.Suspend("one"))))
                .then(cluster -> {
                    assertThat(cluster.status().phase()).isEqualTo("suspended");
                    cluster.send(new JobControl.ResumeJob());
                    files.append("in", "a");
                })
                .then(cluster -> assertThat(files.committed("out")).isEqualTo(counts(1, 2)))
                .play();
    }

    @Test
    void changedSettingAppliesOnceAllNodesHaveItAndAnUnchangedOneKeepsARescale() {
        script(2)
                .then(cluster -> cluster.start("n0", job, NODES, "--job-workers", "3"))
                .then(cluster -> {
                    assertThat(cluster.status().desiredWorkers()).isEqualTo(2);
                    NODES.forEach(node -> cluster.start(node, job, NODES, "--job-workers", "3"));
                })
                .then(cluster -> {})
                .then(cluster -> {
                    assertThat(cluster.status().workers()).isEqualTo(NODES);
                    cluster.send(new JobControl.Rescale(1));
                })
                .then(cluster -> NODES.forEach(node -> cluster.start(node, job, NODES, "--job-workers", "3")))
                .then(cluster -> assertThat(cluster.status().workers()).hasSize(1))
                .play();
    }

    @Test
    void firstStartSaysWhatItWaitsFor() {
        script(4)
                .then(cluster -> {
                    assertThat(cluster.status().phase()).isEqualTo("starting");
                    assertThat(cluster.notices()).contains(JobProblem.TOO_FEW_WORKERS.id(), "3", "4");
                })
                .play();
    }

    @Test
    void nodeWithoutAMajoritySaysSo() {
        script(3)
                .then(cluster -> List.of("n1", "n2").forEach(cluster::stop))
                .then(cluster -> {
                    var status = cluster.status("n0");
                    assertThat(status.quorum()).isFalse();
                    assertThat(status.phase()).isEqualTo("starting");
                    assertThat(status.alive()).containsExactly("n0");
                    assertThat(status.findings())
                            .singleElement()
                            .asString()
                            .contains(JobProblem.JOB_LEADER_UNREACHABLE.id());
                })
                .play();
    }

    @Test
    void removedSpareNoticesThatItHasNoLeaderAndShutsDownAtOnce() {
        var drained = new ArrayList<Outcome<Machines.Command>>();
        script(3)
                .withEmptyMachines()
                .then(cluster -> {
                    cluster.start("n3", job, NODES, Administration.JOIN);
                    cluster.send("n0", new AddNode("n3", Optional.empty()));
                })
                .then(cluster -> cluster.send("n0", new RemoveNode("n3")))
                .then(cluster -> {
                    assertThat(cluster.status("n3").quorum()).isFalse();
                    cluster.shutDown("n3").whenDone(drained::add);
                })
                .after(Duration.ofMillis(200), cluster -> assertThat(drained).hasSize(1))
                .play();
    }
}
