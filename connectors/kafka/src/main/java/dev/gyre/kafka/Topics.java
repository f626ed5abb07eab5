package dev.gyre.kafka;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.TopicDescription;

/** The topics that a source reads. */
sealed interface Topics {
    boolean includes(String topic);

    /** Describes those of the topics that exist. This method blocks. */
    Map<String, TopicDescription> describe(Brokers brokers);

    /** Returns the topics that must exist when the job starts. */
    List<String> required();

    /** Topics that are given by name. */
    record Named(List<String> required) implements Topics {
        @Override
        public boolean includes(String topic) {
            return required.contains(topic);
        }

        @Override
        public Map<String, TopicDescription> describe(Brokers brokers) {
            return brokers.describe(required);
        }

        @Override
        public String toString() {
            return "topics " + required;
        }
    }

    /** All topics whose entire name matches a pattern. */
    record Matching(Pattern pattern) implements Topics {
        @Override
        public boolean includes(String topic) {
            return pattern.matcher(topic).matches();
        }

        @Override
        public Map<String, TopicDescription> describe(Brokers brokers) {
            return brokers.describe(
                    brokers.topics().stream().filter(this::includes).toList());
        }

        @Override
        public List<String> required() {
            return List.of();
        }

        @Override
        public String toString() {
            return "topics like \"" + pattern + "\"";
        }
    }
}
