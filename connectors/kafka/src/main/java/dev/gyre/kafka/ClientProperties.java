package dev.gyre.kafka;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;

/**
 * Where brokers are, and what clients are told beside.
 *
 * @param properties of Kafka's clients, by their names there
 */
record ClientProperties(TreeMap<String, Object> properties) {
    /** How long an answer may take that somebody waits for: a broker that is there needs some milliseconds. */
    static final int ANSWER_MILLIS = 5_000;

    static ClientProperties at(String servers) {
        var properties = new TreeMap<String, Object>();
        properties.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, servers);
        return new ClientProperties(properties);
    }

    /**
     * With another property.
     *
     * @param owned the properties that must be as they are, and what to call instead
     */
    ClientProperties with(String name, Object value, Map<String, String> owned) {
        var instead = owned.get(name);
        if (instead != null) {
            throw new IllegalArgumentException(name + " cannot be set to " + value + ": " + instead);
        }
        var changed = new TreeMap<>(properties);
        changed.put(name, value);
        return new ClientProperties(changed);
    }

    String servers() {
        return String.valueOf(properties.get(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG));
    }

    boolean hasGroup() {
        return properties.containsKey(ConsumerConfig.GROUP_ID_CONFIG);
    }

    /** For a consumer of partitions that it is told: where it goes on is never up to the brokers. */
    Map<String, Object> consumer() {
        var all = new LinkedHashMap<String, Object>();
        all.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
        all.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, 5_000); // a worker takes thousands at a time
        // The system sizes the buffer: with the client's 64 kB, one fetch takes many round trips.
        all.put(ConsumerConfig.RECEIVE_BUFFER_CONFIG, -1);
        all.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
        all.putAll(properties);
        all.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
        all.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
        return all;
    }

    Map<String, Object> producer() {
        return new LinkedHashMap<>(properties);
    }

    /** For a consumer that asks what a group has committed. Knows some of the properties only, and warns of others. */
    Map<String, Object> reader(String group) {
        var all = consumer();
        all.keySet().retainAll(ConsumerConfig.configNames());
        all.put(ConsumerConfig.GROUP_ID_CONFIG, group);
        all.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
        return all;
    }

    /** For questions. Knows some of the properties only, and warns of others. */
    Map<String, Object> admin() {
        var all = new LinkedHashMap<String, Object>();
        all.put(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, ANSWER_MILLIS);
        all.put(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, ANSWER_MILLIS);
        all.putAll(properties);
        all.keySet().retainAll(AdminClientConfig.configNames());
        return all;
    }
}
