package dev.gyre.stream.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.json.JsonRecords;
import dev.gyre.core.link.Connection;
import dev.gyre.core.link.FrameCodec;
import dev.gyre.core.link.LinkFrame;
import dev.gyre.core.link.LinkMessage;
import dev.gyre.core.link.Stamp;
import dev.gyre.stream.Job;
import dev.gyre.stream.api.Lag;
import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.control.JobPhase;
import dev.gyre.stream.control.JobProblem;
import dev.gyre.stream.control.Observation;
import dev.gyre.stream.control.ProgramDescription;
import dev.gyre.stream.control.Report;
import dev.gyre.stream.control.Request;
import dev.gyre.stream.control.SnapshotPart;
import dev.gyre.stream.control.Solicitation;
import dev.gyre.stream.control.SourceStatus;
import dev.gyre.stream.exchange.Batch;
import dev.gyre.stream.io.Sinks;
import dev.gyre.stream.io.Sources;
import dev.gyre.stream.metrics.OperatorMetrics;
import dev.gyre.stream.metrics.PartitionMetrics;
import dev.gyre.stream.metrics.Recommendation;
import dev.gyre.stream.metrics.StageMetrics;
import dev.gyre.stream.metrics.WorkerMetrics;
import dev.gyre.stream.monitor.Measurements;
import dev.gyre.stream.monitor.MetricsReport;
import dev.gyre.stream.transport.CachingFrameCodec;
import dev.gyre.stream.transport.Frame;
import dev.gyre.stream.transport.JobFrameCodec;
import dev.gyre.testsupport.EveryCommit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the JSON form of the messages between a job's nodes. */
class JobMessageTest {
    private static final List<Report> REPORTS = List.of(
            new Report.Alive(2, 77, Optional.of(new Report.LinkView(List.of(0), List.of(1)))),
            new Report.Ready(3),
            new Report.SnapshotTaken(3, 9, new SnapshotPart(2, "s9-w2", 1234, -5, List.of())),
            new Report.Shown(3, 9),
            new Report.SnapshotFailed(3, 9, "the disk is full"),
            new Report.RescaleDone(3, 5),
            new Report.PartitionsListed(3, "lines", List.of("a", "b"), true),
            new Report.PartitionFinished(3, "lines", "a"),
            new Report.Ended(3, 5),
            new Report.Failed(3, "an operator has thrown", Optional.empty()));

    private static final List<Observation> OBSERVATIONS = List.of(
            new Observation.Joining(
                    77, new ProgramDescription(8, "f0", List.of(new ProgramDescription.Fact("a", "b")))),
            new Observation.Leaving(77),
            new Observation.SnapshotWanted(3, 9, true),
            new Observation.InputSeen(3, "lines", "/in at node n2", List.of("a"), List.of("b"), true, 1000));

    private static final MetricsReport SOURCES = new MetricsReport(
            List.of(SourceStatus.of("lines", 2, 1, 300, 12.5, Lag.ofBytes(7))),
            List.of(new MetricsReport.Warning(
                    "lines", OperatorProblem.INPUT_FILE_TRUNCATED.problem("a.log was truncated"), 1)),
            Optional.of(new Measurements(
                    List.of(new PartitionMetrics(
                            "lines",
                            "a.log",
                            3,
                            1.5,
                            Optional.empty(),
                            Optional.of(7L),
                            Optional.empty(),
                            Optional.of(9L))),
                    List.of(new StageMetrics("lines", 5, 6, 0.5, 0.25)),
                    List.of(new OperatorMetrics(
                            "sum", "lines", 3, 2, 1.5, 1, 1, 0, Optional.of(9L), Optional.of(2L), Optional.empty())),
                    List.of(new WorkerMetrics("n1", 20, 5, 6, 0.5, 0.25)))),
            Optional.of(new Recommendation(4, "busy")));

    private static final List<Request> REQUESTS = List.of(
            new Request.SnapshotNow("r1"),
            new Request.RescaleTo("r2", 4),
            new Request.RescaleOnto("r3", List.of(0, 2)),
            new Request.CancelRescale("r4"),
            new Request.Suspend("r5"),
            new Request.Resume("r6"),
            new Request.Status("r7"));

    private static final List<Answer> ANSWERS = List.of(
            new Answer.Done("r1", "done"),
            new Answer.Failed("r2", "why"),
            new Answer.Refused("r3", "why not"),
            new Answer.Elsewhere("r4"),
            new Answer.Standing(
                    "r7",
                    JobPhase.RUNNING,
                    3,
                    5,
                    List.of(0, 1),
                    List.of(0, 1, 2),
                    Optional.of("a snapshot"),
                    Optional.empty(),
                    List.of("slow")));

    /**
     * Returns a message after a round trip through JSON. Only {@link JobMessage.Framed} is passed by reference instead.
     */
    @SuppressWarnings("unchecked") // it is the class of the message
    private static <M extends JobMessage> M behindText(M message) {
        var json = JsonRecords.of((Class<M>) message.getClass());
        return json.decode(json.encode(message));
    }

    private static CachingFrameCodec frames() {
        var job = Job.named(
                "job",
                flow -> flow.source("words", Sources.of(List.of("a")))
                        .keyBy("word", word -> word)
                        .fold("count", 0L, (count, word) -> count + 1)
                        .entries()
                        .sink("out", Sinks.forEach(entry -> {})));
        return new CachingFrameCodec(new JobFrameCodec(job.plan(), job.types()), 1000);
    }

    @Test
    @EveryCommit
    void everyMessageIsTheSameBehindText() {
        var messages = new ArrayList<JobMessage>();
        REPORTS.forEach(report -> messages.add(new JobMessage.Reported(2, report, Optional.empty())));
        messages.add(new JobMessage.Reported(2, new Report.Alive(2, 77), Optional.of(SOURCES)));
        REQUESTS.forEach(request -> messages.add(new JobMessage.Asked(request)));
        ANSWERS.forEach(answer -> messages.add(new JobMessage.Answered(answer)));
        messages.add(new JobMessage.Solicited(
                new Solicitation(3, List.of(0, 1)),
                Optional.of("slow"),
                Optional.of(SOURCES),
                Optional.of("rescale-slow")));
        messages.add(new JobMessage.Woken());
        OBSERVATIONS.forEach(observation -> messages.add(new JobMessage.Observed(2, observation)));
        for (var message : messages) {
            assertThat(behindText(message)).isEqualTo(message);
        }
        assertThat(OBSERVATIONS).hasSize(Observation.class.getPermittedSubclasses().length);
        assertThat(REPORTS).hasSize(Report.class.getPermittedSubclasses().length);
        assertThat(REQUESTS).hasSize(Request.class.getPermittedSubclasses().length);
        assertThat(ANSWERS).hasSize(Answer.class.getPermittedSubclasses().length);
    }

    @Test
    void statusTravelsAsJson() {
        var json = JsonRecords.of(JobControl.class);
        var status = new JobControl.JobStatusOk(
                "running",
                "n0",
                List.of("n0"),
                List.of("n0"),
                1,
                2,
                7L,
                5,
                List.of("no snapshot works"),
                SOURCES.sources(),
                3,
                "snapshot 8",
                false,
                true,
                List.of(new ProgramStatus("f", "v2", List.of("n0"), "refused", "why")),
                List.of(JobProblem.SNAPSHOTS_FAILING.problem("no snapshot works")));
        assertThat(json.decode(json.encode(status))).isEqualTo(status);
    }

    @Test
    void recordsTravelAsText() throws Exception {
        var frames = frames();
        var codec = new FrameCodec<>(frames, 1000);
        var batch = new Batch(4);
        batch.add("Köln", 17, "Köln", 5);
        batch.add("b", -3, "b", Long.MIN_VALUE);
        var item = new LinkFrame.Item<Frame>(
                new Connection(7, 8, 1),
                1,
                "e0",
                new Stamp(3, 0),
                500,
                Optional.of(""),
                new LinkFrame.Body.Data<>(new Frame.Channel(3, 0, batch)));
        var read = behindText(new JobMessage.Linked(LinkMessage.of(item, codec)))
                .link()
                .read(codec);
        var body = ((LinkFrame.Item<Frame>) read).body();
        var frame = (Frame.Channel) ((LinkFrame.Body.Data<Frame>) body).payload();
        var records = (Batch) frame.item();
        assertThat(records.size()).isEqualTo(2);
        assertThat(records.keys[0]).isEqualTo("Köln");
        assertThat(records.values[1]).isEqualTo("b");
        assertThat(records.times[0]).isEqualTo(5);
        assertThat(frames.sizeBytes(frame)).isEqualTo(frames.encode(frame).length);
    }

    @Test
    void aBatchThatIsTooLargeIsHalvedUntilItFits() {
        var frames = frames();
        var batch = new Batch(5);
        for (int i = 0; i < 5; i++) {
            batch.add("k" + i, i, "v" + i, i);
        }
        var parts = frames.split(new Frame.Channel(3, 0, batch), frames.sizeBytes(new Frame.Channel(3, 0, batch)) / 2);
        var values = new ArrayList<Object>();
        for (var part : parts) {
            var records = (Batch) ((Frame.Channel) part).item();
            for (int i = 0; i < records.size(); i++) {
                values.add(records.values[i]);
            }
        }
        assertThat(values).containsExactly("v0", "v1", "v2", "v3", "v4");
        assertThat(parts.size()).isGreaterThan(2);
    }
}
