package dev.gyre.stream.worker;

import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.exchange.Intake;
import dev.gyre.stream.exchange.IntakeKind;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.graph.Vertex;
import java.util.List;

/** Builds the stages of a new {@link Worker} from the job's plan, and connects them to their edges. */
final class StageBuilder {
    private final Worker.Setup setup;
    private final EdgeRouter edges;
    private final WorkerOutput port;
    private final ExchangeStage.Events events;

    StageBuilder(Worker.Setup setup, EdgeRouter edges, WorkerOutput port, ExchangeStage.Events events) {
        this.setup = setup;
        this.edges = edges;
        this.port = port;
        this.events = events;
    }

    /** @param assignment by which records are sent */
    void build(Plan plan, Assignment assignment, Stages into) {
        var site = new Vertex.Site(setup.id(), plan.groups());
        var maker = new OperatorChain.Maker(plan, site, assignment, edges, this::openSink);
        for (var stage : plan.stages()) {
            var chain = maker.make(stage.root());
            chain.outlets().forEach(edges::add);
            if (stage.root().part() instanceof Vertex.Part.Reads(var source)) {
                var name = stage.root().name();
                var partitions = new PartitionReaders(
                        name, source, output(stage, chain), finished -> port.partitionFinished(name, finished), chain);
                into.sources.add(new SourceStage(stage, setup.id(), chain, partitions));
            } else {
                into.others.add(receiving(stage, chain));
            }
        }
    }

    @SuppressWarnings("unchecked") // it is made to take anything
    private static Output<Object> output(Plan.StagePlan stage, OperatorChain chain) {
        return (Output<Object>) stage.loops().getFirst().create(chain.heads().getFirst());
    }

    private ExchangeStage receiving(Plan.StagePlan plan, OperatorChain chain) {
        var intake = new Intake(
                setup.id(),
                plan.root().inputs().size(),
                senders(plan),
                plan.kind(),
                (edge, sender, records) -> {}); // stages tell what they have worked off, and not what they have taken
        var stage = new ExchangeStage(plan, setup.id(), intake, chain, events);
        if (setup.joining().isEmpty()) {
            setup.restored().openLater(chain.grouped(), setup.assignment(), setup.id());
        }
        setup.restored().frontier(plan).ifPresent(intake::restore);
        for (int i = 0; i < plan.root().inputs().size(); i++) {
            if (Plan.isBehindExchanges(plan.root().inputs().get(i))) {
                intake.goTogether(i);
            }
            edges.add(plan.firstEdge() + i, stage);
        }
        return stage;
    }

    private List<Integer> senders(Plan.StagePlan plan) {
        if (plan.kind() == IntakeKind.LOCAL) {
            return List.of(setup.id());
        }
        return setup.joining()
                .map(joining -> joining.rescale().from())
                .orElse(setup.assignment())
                .workers();
    }

    private Sink.Writer<Object> openSink(String name, Sink<?> sink) {
        var prepared = setup.restored().prepared(name);
        return SinkOperator.open(sink, new Sink.Context(setup.id(), setup.generation(), prepared));
    }
}
