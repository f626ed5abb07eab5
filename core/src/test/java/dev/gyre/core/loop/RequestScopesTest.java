package dev.gyre.core.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.example.inspected.End;
import com.example.inspected.Link;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.InvariantViolation;
import dev.gyre.core.Message;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.StorageException;
import dev.gyre.core.codec.ErrorBody;
import dev.gyre.core.codec.LineDecoder;
import dev.gyre.core.codec.MalformedLine;
import dev.gyre.core.codec.PayloadTypes;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RequestScopesTest {
    sealed interface Msg {
        record Ask() implements Msg {}

        record AskOk() implements Msg {}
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
    private Message<Msg> received;

    @BeforeEach
    void start() {
        var contexts = new ArrayList<NodeContext<Msg, Runnable>>();
        loop.<Msg, Runnable>start(PayloadTypes.of(Msg.class), context -> {
            contexts.add(context);
            return (event, network) -> {
                if (event instanceof Event.Received(var message)) {
                    received = message;
                    step.run();
                } else if (event instanceof Event.Signal(var action)) {
                    action.run();
                }
            };
        });
        node = contexts.getFirst();
    }

    private void request(String client, Runnable action) {
        step = action;
        var line = "{'src':'" + client + "','dest':'n1','body':{'type':'ask','msg_id':1}}";
        var bytes = line.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        try {
            loop.receive(new LineDecoder().decode(bytes, 0, bytes.length, 1));
        } catch (MalformedLine e) {
            throw new AssertionError(e);
        }
    }

    private List<String> errors() {
        return port.sent.stream()
                .filter(sent -> sent.payload() instanceof ErrorBody)
                .map(sent -> sent.dest() + " " + ((ErrorBody) sent.payload()).code())
                .toList();
    }

    /** Returns the code of each error and "ok" for each other reply, and forgets them. */
    private List<String> answers() {
        return port.take().stream()
                .map(sent -> sent.payload() instanceof ErrorBody error ? String.valueOf(error.code()) : "ok")
                .toList();
    }

    /** Returns an action that acknowledges the request which the node is serving. */
    private Runnable acknowledgement() {
        var request = received;
        return () -> {
            seen.add("end");
            node.network().reply(request, new Msg.AskOk());
        };
    }

    private static Promise<Integer> raise(RuntimeException failure) {
        throw failure;
    }

    @Test
    void eachClientGetsOnlyTheErrorOfItsOwnCallback() {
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
    void callbackOfASharedCallHasThePrincipalThatRegisteredIt() {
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
    void errorThatTheChainReceivesIsNotSent() {
        Runnable chain = () -> shared.then(outcome -> raise(abort)).map(n -> n).whenDone(seen::add);
        request("c1", chain);
        loop.perform(() -> shared.complete(OK));
        request("c2", chain);
        assertThat(seen).containsExactly(Outcome.of(abort), Outcome.of(abort));
        assertThat(errors()).isEmpty();
    }

    @Test
    void errorThatIsOnlyPassedOnAnswersTheRequest() {
        Runnable chain = () -> node.guarded(Promise.of(OK).then(outcome -> shared.map(n -> raise(abort))))
                .map(n -> n)
                .then(Promise::of);
        request("c1", chain);
        loop.perform(() -> shared.complete(OK));
        request("c2", chain);
        assertThat(errors()).containsExactly("c1 14", "c2 14");
    }

    /**
     * A step of the chain that ignores its outcome runs exactly if the error has been read before it, or is read from the
     * promise that threw. The client gets one answer, which is an acknowledgement only if a callback has chosen that.
     */
    @Test
    @Sweep
    void thrownErrorReachesTheClientUnlessACallbackHandlesIt() {
        Seeds.of(2000, 50_000).forEach(seed -> {
            var random = new SplittableRandom(seed);
            var links = random.ints(random.nextInt(6), 0, Link.values().length)
                    .mapToObj(List.of(Link.values())::get)
                    .toList();
            var end = List.of(End.values()).get(random.nextInt(End.values().length));
            var source = random.nextBoolean() ? new Promise<Integer>() : Promise.of(OK);
            seen.clear();
            request("c1", () -> {
                var chain = source.then(outcome -> raise(abort));
                for (var link : links) {
                    chain = link.append(chain, node, () -> seen.add(link));
                }
                end.append(chain, acknowledgement());
            });
            if (!source.isDone()) {
                loop.perform(() -> source.complete(OK));
            }

            var expected = new ArrayList<Object>();
            boolean isFailed = true;
            for (var link : links) {
                if (link.reads() || (!isFailed && link != Link.GUARDED)) {
                    expected.add(link);
                }
                isFailed &= link != Link.RECOVER;
            }
            if (!isFailed || end.reads()) {
                expected.add("end");
            }
            assertThat(seen).as("%s, %s", links, end).isEqualTo(expected);
            assertThat(answers()).as("%s, %s", links, end).containsExactly(isFailed && !end.reads() ? "14" : "ok");
        });
    }

    @Test
    void cleanupRunsIfAnotherBranchReadsOrSendsTheError() {
        request("c1", () -> {
            var failing = shared.then(outcome -> raise(abort));
            End.IGNORE.append(failing, () -> seen.add("cleanup"));
            End.TEST.append(failing.map(n -> n), acknowledgement());
        });
        request("c2", () -> {
            var failing = shared.then(outcome -> raise(abort));
            End.IGNORE.append(failing, () -> seen.add("cleanup"));
            failing.map(n -> n);
        });
        loop.perform(() -> shared.complete(OK));
        assertThat(seen).containsExactly("cleanup", "end", "cleanup");
        assertThat(answers()).containsExactly("ok", "14");
    }

    @Test
    void cleanupRunsIfNoRequestAwaitsTheError() {
        Runnable chain = () -> End.IGNORE.append(shared.then(outcome -> raise(abort)), () -> seen.add("cleanup"));
        loop.perform(chain);
        Runnable answered = () -> {
            chain.run();
            acknowledgement().run();
        };
        request("c1", answered);
        loop.perform(() -> shared.complete(OK));
        request("c2", answered);
        assertThat(seen).containsExactly("end", "cleanup", "cleanup", "end", "cleanup");
        assertThat(answers()).containsExactly("ok", "ok");
    }

    @Test
    void errorAmongSeveralOutcomesIsNotAcknowledged() {
        Supplier<Promise<?>> all = () -> Promise.all(List.of(shared, shared.then(outcome -> raise(abort))));
        request("c1", () -> End.IGNORE.append(all.get(), acknowledgement()));
        request("c2", () -> End.TEST.append(all.get(), acknowledgement()));
        request("c3", () -> Link.MAP.append(all.get(), node, acknowledgement()));
        loop.perform(() -> shared.complete(OK));
        assertThat(errors()).containsExactly("c1 14", "c3 14");
        assertThat(seen).containsExactly("end");
    }

    @Test
    void errorThatACallbackOverlooksTakesThePlaceOfItsReply() {
        Supplier<Promise<?>> failing = () -> shared.then(outcome -> raise(abort));
        request("c1", () -> End.appendLenient(failing.get(), false, acknowledgement()));
        request("c2", () -> End.appendLenient(failing.get(), false, () -> {}));
        request("c3", () -> {
            var chain = failing.get();
            End.IGNORE.append(chain, acknowledgement());
            End.appendLenient(chain, true, acknowledgement());
        });
        loop.perform(() -> shared.complete(OK));
        request("c4", () -> End.appendLenient(failing.get(), false, acknowledgement()));
        assertThat(errors()).containsExactlyInAnyOrder("c1 14", "c2 14", "c3 14", "c4 14");
        assertThat(answers()).doesNotContain("ok");
    }

    @Test
    void errorThatIsForwardedToAnotherPromiseIsNotAcknowledged() {
        request("c1", () -> {
            var own = new Promise<Integer>();
            shared.then(outcome -> raise(abort)).whenDone(own::complete);
            End.IGNORE.append(own, acknowledgement());
        });
        loop.perform(() -> shared.complete(OK));
        assertThat(answers()).containsExactly("14");
    }

    @Test
    void requestWhoseChainHasABugIsNotAcknowledged() {
        request("c1", () -> End.IGNORE.append(shared.map(n -> raise(bug)), acknowledgement()));
        loop.perform(() -> shared.complete(OK));
        assertThat(answers()).containsExactly("13");
        assertThat(seen).as("the callback, which may be a cleanup").containsExactly("end");
    }

    @Test
    void requestThatQueuesBehindAnotherDoesNotHideItsError() {
        request("c1", () -> kept.add(shared.then(outcome -> raise(abort))));
        request("c2", () -> kept.getFirst().whenDone(seen::add));
        loop.perform(() -> shared.complete(OK));
        assertThat(seen).hasSize(1);
        assertThat(errors()).containsExactly("c1 14");
    }

    @Test
    void bugCompletesTheChainAndIsReportedOnce() {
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
    void bugDuringAVitalSignalStopsTheNode() {
        request("c1", () -> shared.map(n -> raise(bug)).whenDone(seen::add));
        assertThatThrownBy(() -> loop.perform(() -> node.vitalSignals().send(() -> shared.complete(OK))))
                .isInstanceOf(InvariantViolation.class)
                .hasCause(bug);
    }

    @Test
    void guardedPromiseShieldsAVitalSignal() {
        request("c1", () -> node.guarded(shared).whenDone(outcome -> raise(bug)));
        loop.perform(() -> node.vitalSignals().send(() -> shared.complete(OK)));
        assertThat(errors()).containsExactly("c1 13");
        assertThat(port.failures).containsExactly(bug);
    }

    @Test
    void fatalExceptionStopsTheNodeBeforeAnyOtherCallback() {
        for (var fatal : List.of(new InvariantViolation(""), new StorageException(StorageException.Kind.FULL, ""))) {
            var promise = new Promise<Integer>();
            request("c1", () -> promise.then(outcome -> raise(fatal)).whenDone(seen::add));
            request("c2", () -> promise.whenDone(seen::add));
            assertThatThrownBy(() -> loop.perform(() -> promise.complete(OK))).isSameAs(fatal);
        }
        assertThat(seen).isEmpty();
    }
}
