package dev.gyre.kafka;

import dev.gyre.stream.Job;
import java.util.List;
import org.apache.kafka.common.serialization.LongSerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Counts words, from one topic to another: the example of the package's Javadoc. */
final class KafkaWordCount {
    private KafkaWordCount() {}

    static Job job(String servers, String lines, String counts) {
        return Job.named(
                "word-count",
                flow -> flow.source("lines", KafkaSource.topics(servers, lines).values(StringDeserializer::new))
                        .<String>flatMap((line, out) -> List.of(line.split(" ")).forEach(out::emit))
                        .keyBy("word", word -> word)
                        .fold("count", 0L, (count, word) -> count + 1)
                        .entries()
                        .sink(
                                "counts",
                                KafkaSink.entries(servers, counts, StringSerializer::new, LongSerializer::new)));
    }
}
