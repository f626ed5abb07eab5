package dev.gyre.examples.fraud;

import dev.gyre.stream.Job;
import dev.gyre.stream.JobSettings;
import dev.gyre.stream.LocalJob;
import dev.gyre.stream.api.BroadcastFunction;
import dev.gyre.stream.api.ProcessContext;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.State;
import dev.gyre.stream.api.StateSpec;
import dev.gyre.stream.io.Sinks;
import dev.gyre.stream.io.Sources;
import java.util.List;
import java.util.Map;

/** Flags a large payment that follows a tiny one, by the rules of its own time. Run {@code maelstrom-bin/fraud}. */
public final class Fraud implements BroadcastFunction<String, Fraud.Payment, String, Fraud.Rule, String> {
    private static final StateSpec<State<Long>> PREVIOUS = StateSpec.value("previous amount");

    record Payment(long millis, String card, long cents) {}

    record Rule(long millis, String name, long tinyCents, long largeCents) {}

    @Override
    public List<StateSpec<?>> states() {
        return List.of(PREVIOUS);
    }

    @Override
    public void onRecord(Payment payment, Map<String, Rule> rules, ProcessContext<String, String> context) {
        long previous = context.state(PREVIOUS).orElse(Long.MAX_VALUE);
        for (var rule : rules.values()) {
            if (previous <= rule.tinyCents() && payment.cents() >= rule.largeCents()) {
                context.emit(rule.name() + ": " + payment);
            }
        }
        context.state(PREVIOUS).set(payment.cents());
    }

    static Job job(List<Payment> payments, List<Rule> rules, Sink<Object> alerts) {
        return Job.named("fraud", flow -> {
            flow.types(Payment.class, Rule.class);
            var changes = flow.source("rules", Sources.of(rules)).assignMillis(Rule::millis);
            var paid = flow.source("payments", Sources.of(payments)).assignMillis(Payment::millis);
            var current = changes.inOrder().broadcast("rules", Rule::name);
            var byCard = paid.inOrder().keyBy("card", Payment::card);
            byCard.process("check", current, new Fraud()).sink("alerts", alerts);
        });
    }

    public static void main(String[] args) throws InterruptedException {
        var rules = List.of(new Rule(0, "probe", 100, 50_000), new Rule(25, "probe", 100, 20_000));
        var payments = List.of(new Payment(10, "ann", 50), new Payment(30, "ann", 30_000));
        try (var running = LocalJob.start(job(payments, rules, Sinks.stdout()), JobSettings.workers(2))) {
            running.await();
        }
    }
}
