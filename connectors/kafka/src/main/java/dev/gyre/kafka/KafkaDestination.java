package dev.gyre.kafka;

import dev.gyre.core.log.SafeLogger;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.writeahead.Destination;
import dev.gyre.stream.writeahead.StoredBatch;
import dev.gyre.stream.writeahead.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The brokers as the destination of one exactly-once writer.
 *
 * <p>Records wait in the snapshot instead of in an open transaction, because Kafka's public API cannot commit the
 * transaction of a producer that has died. Each batch is written through the {@link Ledger} of the writer that prepared
 * it, so it is written once even if several workers try. A ledger commits a mark before its writer accepts a record. If
 * it has neither a mark nor a {@linkplain Receipts receipt} later, the brokers have deleted them.
 */
final class KafkaDestination implements Destination<ProducerRecord<byte[], byte[]>> {
    private static final Logger log = SafeLogger.of(KafkaDestination.class);

    /** How often an idle writer commits its mark again. By default, brokers delete an offset after a week. */
    private static final Duration RENEWAL = Duration.ofMinutes(10);

    /** Kafka's default for {@code transaction.timeout.ms}. */
    private static final int DEFAULT_TIMEOUT_MILLIS = 60_000;

    private final SinkSettings settings;
    private final String sink;
    private final LedgerNames names;
    private final String name;
    private final MissingPlaces missingPlaces;
    private volatile boolean isAbandoned;

    private @Nullable Brokers brokers;
    private @Nullable Ledger own;
    /** The ledger of another writer that was taken over last. */
    private @Nullable Ledger other;

    private long ownMark;
    private long markedNanos;

    KafkaDestination(SinkSettings settings, String sink, LedgerNames names) {
        this.settings = settings;
        this.sink = sink;
        this.names = names;
        this.name = names.newName();
        this.missingPlaces = new MissingPlaces(settings.topics());
    }

    @Override
    public String writer() {
        return name;
    }

    @Override
    public String target() {
        return Batches.target(settings.topic());
    }

    @Override
    public void open() {
        translating(target(), () -> {
            brokers = new Brokers(settings.properties());
            brokers.require(settings.topics()); // the producer would wait for a minute
            own = Ledger.open(name, settings.properties(), settings.topic());
            return commitOwn(List.of(), List.of(), 0);
        });
    }

    private Brokers brokers() {
        return Objects.requireNonNull(brokers, "the destination is not open");
    }

    @Override
    public List<ProducerRecord<byte[], byte[]>> decode(StoredBatch batch, byte[] piece) {
        return PackedRecords.read(piece);
    }

    @Override
    public String describe(ProducerRecord<byte[], byte[]> record) {
        return KafkaErrors.name(record);
    }

    @Override
    public long mark(StoredBatch batch) {
        if (!Batches.hasLedger(batch.writer())) {
            return 0;
        }
        return translating(batch.target(), () -> receipts().mark(batch));
    }

    private Receipts receipts() {
        return new Receipts(brokers());
    }

    @Override
    public Duration patience() {
        return Batches.PATIENCE;
    }

    @Override
    public Optional<Duration> transactionTimeout() {
        return Optional.of(Duration.ofMillis(
                settings.properties().number(ProducerConfig.TRANSACTION_TIMEOUT_CONFIG, DEFAULT_TIMEOUT_MILLIS)));
    }

    @Override
    public long takeOver(StoredBatch batch) {
        if (!Batches.hasLedger(batch.writer())) {
            return 0;
        }
        if (isAbandoned) {
            throw new CancellationException(batch + " is left to the next writer, which this one must not fence");
        }
        return translating(batch.target(), () -> {
            var mark = (batch.writer().equals(name) ? Objects.requireNonNull(own) : openOther(batch)).readMark();
            return mark.orElseGet(() -> receipts().find(batch.writer()).orElseGet(() -> unknownMark(batch)));
        });
    }

    private Ledger openOther(StoredBatch batch) {
        closeOther();
        brokers().require(List.of(Batches.topic(batch)));
        other = Ledger.open(batch.writer(), settings.properties(), Batches.topic(batch));
        return other;
    }

    private long unknownMark(StoredBatch batch) {
        if (settings.unknown() == Unknown.REFUSE) {
            throw new PermanentFailure(
                    sink,
                    "cannot tell whether " + batch.target() + " contains " + batch.records()
                            + " records of the snapshot from which the job resumes, because the brokers have deleted"
                            + " the offset of group \"" + batch.writer()
                            + "\". Check the end of the topic. If the records are there, restart the job with"
                            + " ifUnknown(Unknown.LEAVE_OUT) on its sink, and otherwise with ifUnknown(Unknown.WRITE)");
        }
        log.warn(
                "{} records may or may not have been written to {}; applying {}",
                batch.records(),
                batch.target(),
                settings.unknown());
        return settings.unknown() == Unknown.LEAVE_OUT ? batch.number() : 0;
    }

    @Override
    public boolean commit(Transaction<ProducerRecord<byte[], byte[]>> transaction) {
        return translating(transaction.batch().target(), () -> {
            missingPlaces.checkBefore(transaction.records(), brokers());
            try {
                return send(transaction);
            } catch (KafkaException e) {
                if (KafkaErrors.isMissingMetadata(e)) {
                    missingPlaces.check(transaction.records(), brokers());
                }
                throw e;
            }
        });
    }

    private boolean send(Transaction<ProducerRecord<byte[], byte[]>> transaction) {
        var writer = transaction.batch().writer();
        var deadLetters = transaction.deadLetters().stream()
                .map(refused -> Refusals.deadLetter(settings.deadLetters().orElseThrow(), refused))
                .toList();
        if (writer.equals(name) || !Batches.hasLedger(writer)) {
            return commitOwn(transaction.records(), deadLetters, writer.equals(name) ? transaction.mark() : ownMark);
        }
        var ledger = Objects.requireNonNull(other, "the batch has not been taken over");
        ledger.commit(transaction.records(), deadLetters, transaction.mark());
        ledger.readMark(); // waits until the transaction has reached the group, which cannot be retired before that
        return true;
    }

    /**
     * Commits through this writer's ledger. The brokers forget a transactional id that has been idle for
     * {@code transactional.id.expiration.ms}, and the ledger is then opened again.
     */
    private boolean commitOwn(
            List<ProducerRecord<byte[], byte[]>> records, List<ProducerRecord<byte[], byte[]>> deadLetters, long mark) {
        var ledger = Objects.requireNonNull(own, "the destination is not open");
        try {
            ledger.commit(records, deadLetters, mark);
        } catch (KafkaException | IllegalStateException e) {
            if (isAbandoned || !KafkaErrors.isExpiredProducer(e)) {
                throw e;
            }
            log.info("the transactional id {} has expired, and is created again", name);
            own = null;
            ledger.close();
            own = Ledger.open(name, settings.properties(), settings.topic());
            var stored = own.readMark();
            if (stored.orElseGet(() -> receipts().find(name).orElse(ownMark)) != ownMark) {
                throw new IllegalStateException("another writer has taken over the ledger " + name, e);
            }
            own.commit(records, deadLetters, mark);
        }
        ownMark = mark;
        markedNanos = System.nanoTime();
        return true;
    }

    @Override
    public Optional<StoredBatch> migrate(Object stored) {
        return Batches.migrate(stored);
    }

    @Override
    public void idle() {
        closeOther();
        if (System.nanoTime() - markedNanos > RENEWAL.toNanos()) {
            translating(target(), () -> commitOwn(List.of(), List.of(), ownMark));
        }
    }

    /**
     * {@inheritDoc} A sink that is not told its cluster is not told of a savepoint either, so the writer may belong to a
     * running job. Its group is then left to expire, because it could commit a mark just before the deletion.
     */
    @Override
    public void retire(String writer) {
        if (names.clusterId().isPresent() && Batches.hasLedger(writer)) {
            cleanUp(() -> receipts().retire(writer));
        }
    }

    @Override
    public void retireEarlierGenerations() {
        if (names.clusterId().isPresent()) {
            cleanUp(() -> brokers().groups().stream().filter(names::isEarlier).forEach(receipts()::retire));
        }
    }

    /** Runs a deletion, whose failure must not stop the job. */
    private void cleanUp(Runnable deletion) {
        try {
            deletion.run();
        } catch (KafkaException e) {
            log.warn(
                    "\"{}\" cannot delete its unused groups, whose names begin with \"{}\"; they remain until their"
                            + " offsets expire: {}",
                    sink,
                    names.prefix(),
                    KafkaErrors.reason(e));
        }
    }

    /** Lets the current transaction finish, because consumers would wait for an open one until it times out. */
    @Override
    public void abandon() {
        isAbandoned = true;
    }

    @Override
    public void close(boolean isComplete) {
        try (var admin = brokers;
                var ledger = own) {
            closeOther();
            if (isComplete && admin != null && ledger != null) {
                cleanUp(() -> {
                    if (ledger.readMark().isPresent()) { // waits for the last transaction
                        new Receipts(admin).retire(name);
                    }
                });
            }
        }
    }

    private void closeOther() {
        var last = other;
        other = null;
        if (last != null) {
            last.close();
        }
    }

    private <R> R translating(String target, Supplier<R> call) {
        try {
            return call.get();
        } catch (KafkaException e) {
            throw KafkaErrors.of(target + " cannot be written", settings.properties(), e);
        }
    }
}
