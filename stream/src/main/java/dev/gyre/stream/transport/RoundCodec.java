package dev.gyre.stream.transport;

import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.codec.BytesOut;
import dev.gyre.stream.time.Round;
import dev.gyre.stream.time.StageReport;
import dev.gyre.stream.time.TimeGroup;
import java.nio.BufferUnderflowException;
import java.nio.LongBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** The wire format of rounds and of the reports for them: a count, and that many numbers. */
record RoundCodec(List<TimeGroup> groups) {
    void write(StageReport report, BytesOut out) {
        write(report.toArray(), out);
    }

    void write(Round round, BytesOut out) {
        write(round.toArray(), out);
    }

    private static void write(long[] numbers, BytesOut out) {
        out.writeVarint(numbers.length);
        Arrays.stream(numbers).forEach(out::writeZigzag);
    }

    int readGroup(BytesIn in) {
        return in.readVarint(0, groups.size() - 1, "a group of stages");
    }

    StageReport readReport(BytesIn in) {
        return read(
                in,
                StageReport::read,
                report -> groups.stream()
                        .anyMatch(group -> group.stages().contains(report.stage())
                                && group.streamsOf(report.stage()).size()
                                        == report.streams().size()));
    }

    Round readRound(int group, BytesIn in) {
        return read(
                in,
                Round::read,
                round -> round.frontiers().size() == groups.get(group).streams().size());
    }

    @SuppressWarnings("UnusedException") // the cause adds nothing to the position in the frame
    private static <T> T read(BytesIn in, Function<LongBuffer, T> parser, Predicate<T> fitsPlan) {
        var numbers = new long[in.readCount(1)];
        Arrays.setAll(numbers, i -> in.readZigzag());
        try {
            return Optional.of(parser.apply(LongBuffer.wrap(numbers)))
                    .filter(fitsPlan)
                    .orElseThrow(
                            () -> in.malformed("the message about event time is for other stages than this job has"));
        } catch (BufferUnderflowException | IndexOutOfBoundsException | ArithmeticException e) {
            throw in.malformed("the message about event time is incomplete, or has a value out of range");
        }
    }
}
