package dev.gyre.stream.stage;

import dev.gyre.core.InvariantViolation;
import dev.gyre.stream.api.OperatorFailure;
import dev.gyre.stream.api.PendingOutput;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.SinkEnvironment.OnError;
import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.exchange.Batch;
import dev.gyre.stream.exchange.Item;
import dev.gyre.stream.exchange.Rescale;
import dev.gyre.stream.graph.Broadcasts;
import dev.gyre.stream.graph.EventTimeChecks;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.graph.Vertex;
import dev.gyre.stream.operator.AbstractSourceOutput;
import dev.gyre.stream.operator.AbstractWatermarkGenerator;
import dev.gyre.stream.operator.ArrivalStamper;
import dev.gyre.stream.operator.BroadcastOutlet;
import dev.gyre.stream.operator.ExchangeOutlet;
import dev.gyre.stream.operator.FailedRecordSkipper;
import dev.gyre.stream.operator.FanOut;
import dev.gyre.stream.operator.IdleTimers;
import dev.gyre.stream.operator.ItemTransport;
import dev.gyre.stream.operator.KeyOrderGate;
import dev.gyre.stream.operator.KeyedStateOperator;
import dev.gyre.stream.operator.NoticeSource;
import dev.gyre.stream.operator.Operator;
import dev.gyre.stream.operator.PartitionEvent;
import dev.gyre.stream.operator.RecordFailure;
import dev.gyre.stream.operator.SourceOutput;
import dev.gyre.stream.operator.SpecialisedClass;
import dev.gyre.stream.operator.Timekeeper;
import dev.gyre.stream.process.BroadcastGate;
import dev.gyre.stream.state.DisplayText;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The instances of a stage's operators at one worker. They call each other directly, without queues.
 *
 * @param heads the operators that receive the stage's inputs
 * @param keyedOperators the operators with keyed state, in the same order at all workers
 * @param outlets the operators that send records to other stages
 * @param sinks the operators that write records to sinks
 * @param watermarkGenerators the operators that generate watermarks
 * @param generatorVertices the vertex of each of those
 * @param names the name of each operator, for error messages and notices
 * @param noticeProviders the operators that can have notices
 * @param byVertex the operator of each vertex that has one, by the vertex's id
 */
public record OperatorChain(
        List<Operator> heads,
        List<KeyedStateOperator<?>> keyedOperators,
        List<ExchangeOutlet> outlets,
        List<SinkOperator> sinks,
        List<AbstractWatermarkGenerator> watermarkGenerators,
        List<Vertex> generatorVertices,
        Map<Operator, String> names,
        List<NoticeSource> noticeProviders,
        Map<Integer, Operator> byVertex) {
    /** The interval at which a full sink is polled. Sinks do not signal when they are ready again. */
    public static final long SINK_POLL_NANOS = 1_000_000;

    /** Sends the marker of a joining worker on all edges that lead to other workers. */
    public void sendMarker(Rescale rescale) {
        for (var outlet : outlets) {
            if (!outlet.isLocal()) {
                outlet.control(new Item.Marker(rescale));
            }
        }
    }

    /**
     * Wraps an exception from this chain with the name of the operator and, if known, the record.
     *
     * @param root the name of the source, exchange or union with which the stage begins
     */
    OperatorFailure failure(String root, Throwable thrown) {
        if (thrown instanceof OperatorFailure known) {
            return known;
        }
        // Keyed operators do not identify themselves when they throw, but most stages have only one.
        var keyed = keyedOperators.stream()
                .filter(operator -> !(operator instanceof KeyOrderGate))
                .map(KeyedStateOperator::name)
                .collect(Collectors.joining("\" or \""));
        var behind = keyed.isEmpty() ? root : keyed;
        return thrown instanceof RecordFailure failure
                ? new OperatorFailure(
                        failure.operator().map(names::get).orElse(behind),
                        Optional.of(DisplayText.of(failure.record())),
                        failure.origin(),
                        failure.thrown(),
                        failure.isSkippable())
                : new OperatorFailure(behind, Optional.empty(), thrown);
    }

    /** Wraps an exception like {@link #failure}, but attributes it to the source unless an operator has claimed it. */
    public RuntimeException sourceFailure(String source, Throwable thrown) {
        return switch (thrown) {
            case OperatorFailure known -> known;
            case InvariantViolation violation -> violation;
            case RecordFailure failure -> failure(source, failure);
            default -> new OperatorFailure(source, Optional.empty(), thrown);
        };
    }

    /** Returns the quoted names of the keyed operators, or an empty string if there are none. */
    String keyedNames() {
        var names = keyedOperators.stream().map(KeyedStateOperator::name).collect(Collectors.joining("\" or \""));
        return names.isEmpty() ? names : "\"" + names + "\"";
    }

    /**
     * Adds the operators' notices to a list. Watermark generators report under the name of their source, {@code root}.
     */
    public void notices(String root, List<OperatorNotice> notices) {
        for (var provider : noticeProviders) {
            var name = provider instanceof AbstractWatermarkGenerator
                    ? root
                    : names.getOrDefault((Operator) provider, root);
            provider.notices().forEach(notice -> notices.add(new OperatorNotice(name, notice)));
        }
        for (var generator : watermarkGenerators) {
            generator.recordNotices().forEach(notice -> notices.add(new OperatorNotice(root, notice)));
        }
        for (var sink : sinks) {
            sink.writer()
                    .statusFinding()
                    .map(notice -> new NoticeSource.Notice(notice.records(), notice.problem()))
                    .ifPresent(notice -> notices.add(new OperatorNotice(sink.name(), notice)));
        }
    }

    /** Returns the names of the windows, joins and timers, whose state includes a watermark. */
    public List<String> timedOperatorNames() {
        return keyedOperators.stream()
                .filter(KeyedStateOperator::usesEventTime)
                .map(KeyedStateOperator::name)
                .toList();
    }

    /** Notes that a rescale has moved a key group to this worker. */
    void movedIn(int group) {
        for (var operator : keyedOperators) {
            if (operator instanceof KeyOrderGate gate) {
                gate.movedIn(group);
            }
        }
    }

    /** Returns the operators that stamp records with the time of their arrival. */
    public List<ArrivalStamper> stampers() {
        return byVertex.values().stream()
                .filter(ArrivalStamper.class::isInstance)
                .map(ArrivalStamper.class::cast)
                .toList();
    }

    /** Returns whether an operator holds records back until a broadcast is complete. */
    boolean hasBroadcastGate() {
        return keyedOperators.stream().anyMatch(BroadcastGate.class::isInstance);
    }

    /** Returns the operators with timers, from upstream to downstream. */
    List<IdleTimers> idleTimers() {
        return keyedOperators.reversed().stream()
                .filter(IdleTimers.class::isInstance)
                .map(IdleTimers.class::cast)
                .toList();
    }

    /**
     * Passes the final watermark into the chain. The last regular one is sent first, because a job that resumes with
     * more input continues from there, and an outlet sends only the latest of the watermarks that it has buffered.
     */
    public void finalWatermark() {
        lastRegularWatermark();
        heads.getFirst().watermark(Long.MAX_VALUE);
    }

    /** Does what must precede the final watermark; see {@link #finalWatermark}. */
    void lastRegularWatermark() {
        heads.getFirst().partitionEvent(new PartitionEvent.Exhausted());
        outlets.forEach(ExchangeOutlet::flush);
    }

    /** Returns whether each of the next records may have to wait while a key group is written to a snapshot. */
    boolean mayWriteOnChange() {
        for (var operator : keyedOperators) {
            if (operator.mayWriteOnChange()) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether every outlet has credit and every sink accepts records. */
    boolean isReady() {
        for (var outlet : outlets) {
            if (!outlet.isReady()) {
                return false;
            }
        }
        return !isSinkFull();
    }

    /** Returns how many records to process next, after {@code taken} more; see {@link ExchangeOutlet#maxInput}. */
    int maxRecordsAfter(int taken) {
        int maxRecords = Batch.CAPACITY;
        for (var outlet : outlets) {
            maxRecords = Math.min(maxRecords, outlet.maxInput(taken));
        }
        return maxRecords;
    }

    /** Returns whether a partition is paused because its event time is too far ahead of the others. */
    boolean isPaused(String partition) {
        for (var generator : watermarkGenerators) {
            if (generator.isPaused(partition)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the operator of a vertex that assigns timestamps. */
    Timekeeper timekeeper(int vertex) {
        for (int i = 0; i < generatorVertices.size(); i++) {
            if (generatorVertices.get(i).id() == vertex) {
                return watermarkGenerators.get(i);
            }
        }
        return (Timekeeper) Objects.requireNonNull(byVertex.get(vertex));
    }

    /** Returns the output to which the source's partitions emit records. */
    public AbstractSourceOutput sourceOutput() {
        return (AbstractSourceOutput) SpecialisedClass.of(SourceOutput.class).create(Void.class, heads.getFirst());
    }

    /** Sends partial batches and flushes the sinks. */
    public void flush() {
        for (var outlet : outlets) {
            outlet.flush();
        }
        for (var sink : sinks) {
            sink.writer().flush();
        }
    }

    /** Returns whether some sink does not accept records at the moment. */
    public boolean isSinkFull() {
        for (var sink : sinks) {
            if (!sink.isReady()) {
                return true;
            }
        }
        return false;
    }

    /** Returns the most urgent level of output that one of the sinks holds for a snapshot. */
    public PendingOutput pendingOutput() {
        var most = PendingOutput.NONE;
        for (var sink : sinks) {
            var pending = sink.writer().pendingOutput();
            most = pending.compareTo(most) > 0 ? pending : most;
        }
        return most;
    }

    /**
     * Returns whether all records given to sinks have reached their destinations. Polls every sink, since that may send
     * more.
     */
    public boolean areSinksDrained() {
        boolean areDrained = true;
        for (var sink : sinks) {
            areDrained &= sink.writer().hasArrived();
        }
        return areDrained;
    }

    /** Returns whether every sink has finished committing the output of committed snapshots. */
    boolean haveSinksCommitted() {
        for (var sink : sinks) {
            if (!sink.writer().hasShown()) {
                return false;
            }
        }
        return true;
    }

    /** A function that opens the writer of a sink. */
    @FunctionalInterface
    public interface SinkOpener {
        Sink.Writer<Object> open(String name, Sink<?> sink, OnError onError);
    }

    /** A factory of the operator chains of one worker. */
    public record Factory(
            Plan plan, Vertex.Site site, Assignment assignment, ItemTransport transport, SinkOpener opener) {
        /**
         * Returns a factory of chains that never process records, and serve only to inspect operators or to serialize
         * their state. It opens no sink.
         */
        public static Factory forInspection(Plan plan) {
            return new Factory(
                    plan,
                    plan.site(0),
                    Assignment.of(0, plan.groups(), List.of(0)),
                    (edge, worker, item) -> {},
                    (name, sink, onError) -> (value, time) -> {});
        }

        /** Creates the chain of the stage that begins at {@code root}. */
        public OperatorChain create(Vertex root) {
            var chain = new OperatorChain(
                    new ArrayList<>(),
                    new ArrayList<>(),
                    new ArrayList<>(),
                    new ArrayList<>(),
                    new ArrayList<>(),
                    new ArrayList<>(),
                    new IdentityHashMap<>(),
                    new ArrayList<>(),
                    new TreeMap<>());
            var next = downstreamOf(root, chain);
            if (root.part() instanceof Vertex.Part.Exchanges(var factory)) {
                var ports = factory.create(site, next);
                ports.forEach(port -> register(port, root, chain));
                chain.heads.addAll(ports);
                if (ports.size() > 1) { // a join, as opposed to an exchange that only feeds the next vertex
                    chain.byVertex.put(root.id(), ports.getFirst());
                }
            } else {
                chain.heads.add(next);
            }
            return chain;
        }

        /** Creates the operators downstream of a vertex, and returns the one that receives its records. */
        private Operator downstreamOf(Vertex vertex, OperatorChain chain) {
            var branches = vertex.consumers().stream()
                    .map(consumer -> operatorFor(consumer, chain))
                    .toList();
            return branches.size() == 1
                    ? branches.getFirst()
                    : new FanOut(site.types(), branches.toArray(Operator[]::new));
        }

        private Operator operatorFor(Vertex.Consumer consumer, OperatorChain chain) {
            var vertex = consumer.vertex();
            return switch (vertex.part()) {
                case Vertex.Part.Applies(var factory) -> {
                    var next = downstreamOf(vertex, chain);
                    var operator = callUserCode(vertex, () -> factory.create(site, next));
                    register(operator, vertex, chain);
                    chain.byVertex.put(vertex.id(), operator);
                    yield operator;
                }
                case Vertex.Part.Writes writes -> {
                    var end = open(vertex, writes.limited(), writes.onError(), chain);
                    end.setNeedsOrder(writes.sink().needsOrderPerKey());
                    yield end;
                }
                case Vertex.Part.Exchanges exchange -> exchange(consumer, chain);
                case Vertex.Part.Unites union ->
                    outlet(ExchangeOutlet.local(site.worker(), plan.edge(consumer), transport), chain);
                case Vertex.Part.Reads reads ->
                    throw new IllegalStateException(vertex + " is a source, and cannot have an input");
            };
        }

        private SinkOperator open(Vertex vertex, Sink<?> sink, OnError onError, OperatorChain chain) {
            var end = new SinkOperator(
                    vertex.name(), callUserCode(vertex, () -> opener.open(vertex.name(), sink, onError)));
            chain.sinks.add(end);
            chain.byVertex.put(vertex.id(), end);
            chain.names.put(end, vertex.name());
            return end;
        }

        /** Runs user code that creates an operator or opens a sink, and attributes a failure to the vertex. */
        private static <T> T callUserCode(Vertex vertex, Supplier<T> making) {
            try {
                return making.get();
            } catch (InvariantViolation | PermanentFailure e) {
                throw e;
            } catch (Exception | Error e) {
                throw new OperatorFailure(vertex.name(), Optional.empty(), e);
            }
        }

        private Operator exchange(Vertex.Consumer consumer, OperatorChain chain) {
            var outlet = outlet(ExchangeOutlet.to(assignment, plan.edge(consumer), transport), chain);
            var broadcast = Broadcasts.modeOf(consumer.vertex());
            if (broadcast.isPresent() && consumer.input() == Broadcasts.UPDATES) {
                return new BroadcastOutlet(broadcast.get(), outlet);
            }
            var before = consumer.vertex().createCombiner(site, outlet);
            before.ifPresent(outlet::setCombiner);
            before.ifPresent(combiner -> chain.names.put(
                    combiner, consumer.vertex().consumers().getFirst().vertex().name()));
            return before.<Operator>map(operator -> operator).orElse(outlet);
        }

        private static ExchangeOutlet outlet(ExchangeOutlet outlet, OperatorChain chain) {
            chain.outlets.add(outlet);
            return outlet;
        }

        private static void register(Operator operator, Vertex vertex, OperatorChain chain) {
            chain.names.putIfAbsent(operator, vertex.name());
            if (operator instanceof FailedRecordSkipper) {
                register(FailedRecordSkipper.unwrap(operator), vertex, chain);
            }
            if (operator instanceof NoticeSource counting && !chain.noticeProviders.contains(counting)) {
                chain.noticeProviders.add(counting);
            }
            if (operator instanceof KeyedStateOperator<?> grouped
                    && !chain.keyedOperators.contains(grouped)) { // an input port may be the next operator itself
                chain.keyedOperators.add(grouped);
            }
            if (operator instanceof KeyOrderGate gate) {
                chain.sinks.stream()
                        .filter(sink -> sink.name().equals(gate.sink()))
                        .forEach(sink -> sink.setGate(gate));
            }
            if (operator instanceof AbstractWatermarkGenerator generator) {
                chain.watermarkGenerators.add(generator);
                chain.generatorVertices.add(vertex);
                if (EventTimeChecks.isRetimedAfter(vertex)) {
                    generator.setRetimed();
                }
            }
        }
    }
}
