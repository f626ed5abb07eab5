package dev.gyre.stream.transport;

import static dev.gyre.stream.transport.TwoTransports.End.brief;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.stream.Job;
import dev.gyre.stream.exchange.Batch;
import dev.gyre.stream.io.Sinks;
import dev.gyre.stream.io.Sources;
import dev.gyre.testsupport.EveryCommit;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests frames that exceed a link's item size or window, and frames that cannot be serialized. */
class LargeFramesTest extends TwoTransports {
    private static final int EDGE = 0;

    private static final Job JOB = Job.named(
            "job",
            flow -> flow.source("words", Sources.of(List.of("a")))
                    .keyBy("word", word -> word)
                    .fold("count", 0L, (count, word) -> count + 1)
                    .entries()
                    .sink("out", Sinks.forEach(entry -> {})));

    /** A string that fills a hundred link items. */
    private static final String LARGE =
            "x".repeat(100 * SmallLinks.SETTINGS.sizes().maxItemBytes());

    LargeFramesTest() {
        super(TransportMode.OverLinks.asBytes(SmallLinks.SETTINGS, JOB.plan(), JOB.types()));
    }

    private static Frame left(long generation, Object prepared) {
        return new Frame.Left(generation, 1, Map.of("out", prepared));
    }

    private static Frame records(long generation, String... values) {
        var batch = new Batch(values.length);
        for (var value : values) {
            batch.add(value, value.length(), value, 0);
        }
        return new Frame.Channel(generation, EDGE, batch);
    }

    @Test
    void stateOfAnySizePassesAndCreditDoesNotWaitBehindIt() {
        run("loss", run -> {
            begin(run, 0, 0, 1);
            begin(run, 0, 1, 1);
            var done = new Frame.HandOverDone(1, 1, 2, 0);
            var credit = new Frame.Credit(1, EDGE, 5);
            at(run, 1, 0, transport -> {
                transport.send(1, left(1, LARGE));
                transport.send(1, done);
                transport.send(1, credit);
            });
            run.whenSettled(() -> run.check(() -> assertThat(end(1).items)
                    .containsExactly(credit.toString(), brief(left(1, LARGE)), done.toString())));
        });
    }

    @Test
    void recordLargerThanTheWindowPassesAndHoldsBackTheNextUntilItIsConsumed() {
        run("duplicate", run -> {
            begin(run, 0, 0, 1);
            begin(run, 0, 1, 1);
            at(run, 1, 0, transport -> transport.send(1, records(1, LARGE, "a", LARGE + "b", "c")));
            at(run, 4, 1, transport -> {
                assertThat(end(1).items).as("before anything is consumed").containsExactly(brief(LARGE), "a");
                transport.consumed(EDGE, 0, 1);
            });
            at(run, 5, 1, transport -> transport.consumed(EDGE, 0, 1));
            at(run, 8, 1, transport -> transport.consumed(EDGE, 0, 1));
            run.whenSettled(() -> run.check(
                    () -> assertThat(end(1).items).containsExactly(brief(LARGE), "a", brief(LARGE + "b"), "c")));
        });
    }

    @Test
    void nothingFollowsWhatCannotBeWrittenInItsGeneration() {
        run("slow-disk", run -> {
            begin(run, 0, 0, 1);
            begin(run, 0, 1, 1);
            at(run, 1, 0, transport -> {
                transport.send(1, left(1, "first"));
                transport.send(1, left(1, new AtomicLong()));
                assertThat(end(0).failures).as("at once").hasSize(1);
                transport.send(1, new Frame.HandOverDone(1, 1, 2, 0));
                transport.send(1, records(1, "a"));
            });
            begin(run, 2, 0, 2);
            begin(run, 2, 1, 2);
            at(run, 3, 0, transport -> transport.send(1, records(2, "b")));
            run.whenSettled(() -> run.check(() -> {
                assertThat(end(0).failures).singleElement().asString().contains("1: ", "\"out\"", "AtomicLong");
                assertThat(end(1).items).containsExactly(left(1, "first").toString(), "b");
            }));
        });
    }

    @Test
    void nothingFollowsItEitherWhenItHadToWait() {
        run("slow-disk", run -> {
            begin(run, 0, 0, 1);
            begin(run, 0, 1, 1);
            at(run, 1, 0, transport -> {
                transport.send(1, left(1, LARGE));
                transport.send(1, left(1, new AtomicLong()));
                transport.send(1, new Frame.HandOverDone(1, 1, 2, 0));
            });
            run.whenSettled(() -> run.check(() -> {
                assertThat(end(0).failures).singleElement().asString().contains("AtomicLong");
                assertThat(end(1).items).containsExactly(brief(left(1, LARGE)));
            }));
        });
    }

    @Test
    @EveryCommit
    void piecesOfAGenerationThatIsOverComeToNothing() {
        run("duplicate", run -> {
            begin(run, 0, 0, 1);
            begin(run, 0, 1, 1);
            at(run, 1, 0, transport -> {
                transport.send(1, left(1, LARGE.repeat(100)));
                transport.send(1, records(1, LARGE.repeat(100)));
            });
            begin(run, 2, 0, 2);
            begin(run, 3, 1, 2);
            at(run, 4, 0, transport -> {
                transport.send(1, left(2, LARGE));
                transport.send(1, records(2, LARGE));
            });
            run.whenSettled(() -> run.check(
                    () -> assertThat(end(1).items).containsExactlyInAnyOrder(brief(left(2, LARGE)), brief(LARGE))));
        });
    }

    @Test
    void frameThatIsTooLargeForAnArrayIsNamed() {
        var bytes = new JobFrameCodec(JOB.plan(), JOB.types());
        assertThatThrownBy(() -> bytes.encode(left(1, LARGE), 1000))
                .hasMessageContainingAll(
                        "the output and positions of a leaving worker for [out]",
                        "cannot be sent",
                        "more than 1000 bytes");
    }

    @Test
    void whatCannotBeReadIsHandedOnAsThat() {
        var frames = new CachingFrameCodec(new JobFrameCodec(JOB.plan(), JOB.types()), 1000);
        assertThat(frames.decode(ByteBuffer.wrap(new byte[] {99, 2}))).isInstanceOf(Frame.Unreadable.class);
    }
}
