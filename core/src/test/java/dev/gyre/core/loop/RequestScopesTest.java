package dev.gyre.core.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.InvariantViolation;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.StorageException;
import dev.gyre.core.codec.ErrorBody;
import dev.gyre.core.codec.LineDecoder;
import dev.gyre.core.codec.MalformedLine;
import dev.gyre.core.codec.PayloadTypes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RequestScopesTest {
    sealed interface Msg {
        record Ask() implements Msg {}
    }

    private static final Outcome<Integer> OK = new Outcome.Ok<>(1);

    private final RpcError abort = new RpcError(ErrorCode.ABORT, "no");
    private final RuntimeException bug = new NullPointerException();
    private final RecordingPort port = new RecordingPort();
    private final NodeLoop loop = new NodeLoop(port, "n1", List.of("n1", "n2"), List.of());
    private final Promise<Integer> shared = new Promise<>();
    private final List<Object> seen = new ArrayList<>();
    private final List<Promise<?>> kept = new ArrayList<>();
    private NodeContext<Msg, Runnable> node;
    private Runnable step = () -> {};

    @BeforeEach
    void start() {
        var contexts = new ArrayList<NodeContext<Msg, Runnable>>();
        loop.<Msg, Runnable>start(PayloadTypes.of(Msg.class), context -> {
            contexts.add(context);
            return (event, network) -> (event instanceof Event.Signal(var action) ? action : step).run();
        });
        node = contexts.getFirst();
    }

    private void request(String client, Runnable action) throws MalformedLine {
        step = action;
        var line = "{'src':'" + client + "','dest':'n1','body':{'type':'ask','msg_id':1}}";
        var bytes = line.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        loop.receive(new LineDecoder().decode(bytes, 0, bytes.length, 1));
    }

    private List<String> errors() {
        return port.sent.stream()
                .filter(sent -> sent.payload() instanceof ErrorBody)
                .map(sent -> sent.dest() + " " + ((ErrorBody) sent.payload()).code())
                .toList();
    }

    private static Promise<Integer> raise(RuntimeException failure) {
        throw failure;
    }

    @Test
    void eachClientGetsOnlyTheErrorOfItsOwnCallback() throws MalformedLine {
        request("c1", () -> shared.whenDone(outcome -> raise(abort)));
        request("c2", () -> Promise.all(List.of(shared)).whenDone(outcome -> raise(bug)));
        loop.perform(() -> shared.whenDone(outcome -> raise(abort)));
        request("c3", () -> shared.whenDone(seen::add));
        request("c4", () -> {
            shared.complete(OK);
            seen.add("continued");
        });
        assertThat(errors()).containsExactly("c1 14", "c2 13");
        assertThat(seen).containsExactly(OK, "continued");
        assertThat(port.failures).containsExactly(bug);
    }

    @Test
    void callbackOfASharedCallHasThePrincipalThatRegisteredIt() throws MalformedLine {
        request("n2", () -> kept.add(node.network().rpc("n2", new Msg.Ask(), Duration.ofMillis(1))));
        request("c2", () -> {
            var sender = node.principal();
            kept.getFirst().whenDone(outcome -> seen.add(node.principal().equals(sender)));
            kept.getFirst().whenDone(Outcome::orThrow);
        });
        port.advanceMillis(1);
        loop.runDueTimers();
        assertThat(seen).containsExactly(true);
        assertThat(errors()).containsExactly("c2 0");
    }

    @Test
    void errorThatTheChainReceivesIsNotSent() throws MalformedLine {
        Runnable chain = () -> shared.then(outcome -> raise(abort)).map(n -> n).whenDone(seen::add);
        request("c1", chain);
        loop.perform(() -> shared.complete(OK));
        request("c2", chain);
        assertThat(seen).containsExactly(Outcome.of(abort), Outcome.of(abort));
        assertThat(errors()).isEmpty();
    }

    @Test
    void errorThatIsOnlyPassedOnAnswersTheRequest() throws MalformedLine {
        Runnable chain = () -> node.guarded(Promise.of(OK).then(outcome -> shared.map(n -> raise(abort))))
                .map(n -> n)
                .then(Promise::of);
        request("c1", chain);
        loop.perform(() -> shared.complete(OK));
        request("c2", chain);
        assertThat(errors()).containsExactly("c1 14", "c2 14");
    }

    @Test
    void requestThatQueuesBehindAnotherDoesNotHideItsError() throws MalformedLine {
        request("c1", () -> kept.add(shared.then(outcome -> raise(abort))));
        request("c2", () -> kept.getFirst().whenDone(seen::add));
        loop.perform(() -> shared.complete(OK));
        assertThat(seen).hasSize(1);
        assertThat(errors()).containsExactly("c1 14");
    }

    @Test
    void bugCompletesTheChainAndIsReportedOnce() throws MalformedLine {
        request(
                "c1",
                () -> shared.map(n -> raise(bug)).whenDone(outcome -> {
                    seen.add(outcome);
                    outcome.orThrow();
                }));
        loop.perform(() -> shared.complete(OK));
        assertThat(seen).singleElement().isInstanceOf(Outcome.Unknown.class);
        assertThat(errors()).containsExactly("c1 13");
        assertThat(port.failures).containsExactly(bug);
    }

    @Test
    void bugDuringAVitalSignalStopsTheNode() throws MalformedLine {
        request("c1", () -> shared.map(n -> raise(bug)).whenDone(seen::add));
        assertThatThrownBy(() -> loop.perform(() -> node.vitalSignals().send(() -> shared.complete(OK))))
                .isInstanceOf(InvariantViolation.class)
                .hasCause(bug);
    }

    @Test
    void guardedPromiseShieldsAVitalSignal() throws MalformedLine {
        request("c1", () -> node.guarded(shared).whenDone(outcome -> raise(bug)));
        loop.perform(() -> node.vitalSignals().send(() -> shared.complete(OK)));
        assertThat(errors()).containsExactly("c1 13");
        assertThat(port.failures).containsExactly(bug);
    }

    @Test
    void fatalExceptionStopsTheNodeBeforeAnyOtherCallback() throws MalformedLine {
        for (var fatal : List.of(new InvariantViolation(""), new StorageException(StorageException.Kind.FULL, ""))) {
            var promise = new Promise<Integer>();
            request("c1", () -> promise.then(outcome -> raise(fatal)).whenDone(seen::add));
            request("c2", () -> promise.whenDone(seen::add));
            assertThatThrownBy(() -> loop.perform(() -> promise.complete(OK))).isSameAs(fatal);
        }
        assertThat(seen).isEmpty();
    }
}
