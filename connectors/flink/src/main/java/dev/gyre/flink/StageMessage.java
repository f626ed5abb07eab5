package dev.gyre.flink;

import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.exchange.Item;
import dev.gyre.stream.operator.Operator;

/** What Flink carries between the parts of a job: for Flink, each is one record. */
sealed interface StageMessage {
    /**
     * Many records, or what is said of time, on their way from one stage to another.
     *
     * @param edge among those of the job's plan
     * @param sender the number of the subtask that sends it
     * @param receiver the number of the subtask that is to have it; known only to who sends it
     * @param receivers how many there are, as far as the sender knows; likewise
     */
    record Sent(int edge, int sender, int receiver, int receivers, Item item) implements StageMessage {}

    /** What a source tells the operators behind it. They are in its task, and take it by reference. */
    sealed interface FromSource extends StageMessage {}

    /** A partition is about to be read here. */
    record Comes(String partition) implements FromSource {}

    /** A partition has its turn: the operators ask it what it has. Their answers are there when the source goes on. */
    final class Turn implements FromSource {
        final String name;
        final Source.Partition<Object> partition;

        /** What the partition says of what comes next. */
        Polled polled = Polled.MORE;

        /** How far event time is in it; {@link Operator#NO_TIME}: nobody tells time. */
        long reached = Operator.NO_TIME;

        Turn(String name, Source.Partition<Object> partition) {
            this.name = name;
            this.partition = partition;
        }
    }

    /** A partition was read to its end. */
    record Goes(String partition) implements FromSource {}

    /** No partition has anything at the moment. */
    record Quiet() implements FromSource {}

    /** There is no partition to read here, but one may come. */
    record None() implements FromSource {}
}
