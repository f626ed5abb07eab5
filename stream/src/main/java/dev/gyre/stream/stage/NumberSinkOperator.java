package dev.gyre.stream.stage;

import dev.gyre.stream.api.Keyed;
import dev.gyre.stream.api.NumberSink;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.exchange.Numbers;
import dev.gyre.stream.operator.Operator;

/** The operator that writes batches of {@link Numbers} to a {@link NumberSink} without boxing. */
final class NumberSinkOperator extends Operator {
    private final SinkOperator end;
    private final NumberSink.Writer writer;

    NumberSinkOperator(SinkOperator end) {
        super(end);
        this.end = end;
        this.writer = writer(end.unwrapped());
    }

    /** Adapts the writer if necessary. Chains that are only inspected have placeholder writers. */
    private static NumberSink.Writer writer(Sink.Writer<?> opened) {
        @SuppressWarnings("unchecked")
        var pairs = (Sink.Writer<Keyed<Long, Long>>) opened;
        return opened instanceof NumberSink.Writer numbers
                ? numbers
                : (key, number, time) -> pairs.write(new Keyed<>(key, number), time);
    }

    @Override
    public void numbers(Numbers numbers) {
        long[] cells = numbers.cells;
        for (int i = 0; i < numbers.end(); i += Numbers.WIDTH) {
            writer.write(cells[i], cells[i + Numbers.VALUE], cells[i + Numbers.TIME]);
        }
        end.addWritten(numbers.size());
    }

    @Override
    public void record(Object key, int hash, Object value, long time) {
        writer.write((Long) key, (Long) value, time);
        end.addWritten(1);
    }
}
