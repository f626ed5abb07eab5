package dev.gyre.jdbc;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.gyre.stream.Job;
import dev.gyre.stream.api.FailedRecord;
import dev.gyre.stream.api.RawRecord;
import dev.gyre.stream.api.Sink;
import java.io.UncheckedIOException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;

/** The job with which the connector's page starts. */
final class OrderFeed {
    private OrderFeed() {}

    record Order(String customer, long cents) {}

    static final ObjectMapper JSON = new ObjectMapper();

    static Order order(ResultSet row) throws SQLException {
        try {
            return JSON.readValue(row.getString("payload"), Order.class);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Job job(DataSource database, Sink<Order> orders) {
        var outbox = JdbcSource.of(database, "outbox", "id", OrderFeed::order).following(Duration.ofMillis(200));
        var deadLetters = JdbcSink.<FailedRecord<RawRecord>>appends(
                        database,
                        "dead_letters",
                        "input",
                        failed -> failed.record().toString())
                .column("error", failed -> failed.exception().toString());
        return Job.named(
                "order-feed",
                flow -> flow.onError(failed -> failed.sink("dead letters", deadLetters))
                        .source("outbox", outbox)
                        .sink("orders", orders));
    }
}
