package dev.gyre.replica.node;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Promise;
import dev.gyre.core.Role;
import dev.gyre.core.RpcError;
import dev.gyre.core.codec.Components;
import dev.gyre.core.codec.PayloadTypes;
import dev.gyre.core.json.EntryFields;
import dev.gyre.core.loop.Gate;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.engine.Engine;
import dev.gyre.raft.engine.StateQuota;
import dev.gyre.raft.group.MemberPrograms;
import dev.gyre.raft.group.Promises;
import dev.gyre.replica.Encoded;
import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.replica.state.Codecs;
import dev.gyre.replica.state.EntryFormat;
import dev.gyre.replica.state.ExceptionReporter;
import dev.gyre.replica.state.Program;
import dev.gyre.replica.state.ReplicatedMachine;
import dev.gyre.replica.wire.Answer;
import dev.gyre.replica.wire.Command;
import dev.gyre.replica.wire.JsonProtocol;
import dev.gyre.replica.wire.Wire;
import java.util.ArrayList;
import java.util.Collections;
import java.util.function.Supplier;

/**
 * The checks that commands pass before they enter the log: of their senders at the node that receives them, and of their
 * form, their version and the quota at the leader. A command that fails one is {@linkplain Command.Withheld withheld},
 * and does not affect the others of its request.
 */
final class Admission<C> {
    private final String address;
    private final Codecs<C, ?> codecs;
    private final int supportedVersion;
    private final ReplicatedMachine<C, ?, ?> machine;
    private final Engine engine;
    private final StateQuota quota;
    private final Applier applier;
    private final Throttle throttle;
    private final ExceptionReporter reporter;
    private final MemberPrograms programs;

    /** @param address the name of the group in requests */
    Admission(
            String address,
            Program<C, ?, ?> program,
            ReplicatedMachine<C, ?, ?> machine,
            Engine engine,
            StateQuota quota,
            Applier applier,
            Throttle throttle,
            ExceptionReporter reporter,
            MemberPrograms programs) {
        this.programs = programs;
        this.address = address;
        this.reporter = reporter;
        this.codecs = program.codecs();
        this.supportedVersion = program.version();
        this.machine = machine;
        this.engine = engine;
        this.quota = quota;
        this.applier = applier;
        this.throttle = throttle;
    }

    Batch<C> batch(Wire.Submit request) {
        return new Batch<>(request, codecs, supportedVersion, reporter);
    }

    Components replyComponents() {
        return EntryFields.of(codecs.replyType()).components();
    }

    C decode(byte[] command) {
        return Batch.decode(command, false, codecs, supportedVersion, reporter);
    }

    // ---- senders

    /** Returns the role that a request of the public protocol requires. */
    Role roleOf(ReplicaProtocol request) {
        return switch (request) {
            case ReplicaProtocol.Submit submit -> roleOf(submit.command(), Role.WRITE);
            case ReplicaProtocol.Query query -> roleOf(query.command(), Role.READ);
            default ->
                PayloadTypes.of(ReplicaProtocol.class)
                        .of(request)
                        .requiredRole()
                        .orElse(Role.MEMBER);
        };
    }

    private Role roleOf(Encoded command, Role usual) {
        try {
            return codecs.declarationsOf(decode(JsonProtocol.extract(command, codecs.commands())))
                    .roleOr(usual);
        } catch (IllegalArgumentException notBase64) {
            throw new RpcError(ErrorCode.MALFORMED_REQUEST, String.valueOf(notBase64.getMessage()));
        }
    }

    /** Throws unless the sender of the current message may make a request of the public protocol. */
    void authorize(ReplicaProtocol request, Gate gate) {
        require(gate, PayloadTypes.of(ReplicaProtocol.class).of(request).name(), roleOf(request), () -> request);
    }

    /** Decodes a query, and throws unless the sender of the current message may make it. */
    C authorizedQuery(byte[] bytes, Gate gate) {
        var command = decode(bytes);
        require(
                gate,
                "query",
                codecs.declarationsOf(command).roleOr(Role.READ),
                () -> new ReplicaProtocol.Query(JsonProtocol.embed(bytes, codecs.commands())));
        return command;
    }

    /** Withholds the commands that the sender may not submit, and throws if it may not use a session at all. */
    void authorize(Batch<C> batch, Gate gate) {
        var request = batch.request();
        batch.check((command, sent, sequence) -> require(
                gate,
                "submit",
                codecs.declarationsOf(command).roleOr(Role.WRITE),
                () -> new ReplicaProtocol.Submit(
                        request.session(),
                        sequence,
                        request.acknowledged(),
                        JsonProtocol.embed(sent.bytes(), codecs.commands()))));
        // A place without a command is written to the log too.
        if (batch.size() == 0 || !batch.request().commands().stream().allMatch(Command.Sent.class::isInstance)) {
            authorize(new ReplicaProtocol.OpenSession(), gate);
        }
    }

    private void require(Gate gate, String type, Role role, Supplier<?> request) {
        gate.require(type, role, request, address);
    }

    // ---- the leader

    /** Checks the commands, and has the leader propose those that the {@link Throttle} admits. */
    Promise<Wire> submit(Batch<C> batch, Leader leader) {
        var request = batch.request();
        int admitted = throttle.admitted(request);
        if (admitted > 0 && throttle.needsTrial(request.session())) {
            leader.beginTrial();
        }
        if (admitted == batch.size()) {
            return submitAll(batch, leader);
        }
        var held = Answer.Rejected.by(
                new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, throttle.refusal(request.session())));
        // Even without commands, the request keeps its session alive. An empty one that is not ordered would also pin
        // it.
        var front = new Wire.Submit(
                request.group(),
                request.session(),
                request.first(),
                request.acknowledged(),
                request.isOrdered() || admitted == 0,
                request.commands().subList(0, admitted),
                request.sender());
        return submitAll(batch(front), leader).map(reply -> {
            var answers = new ArrayList<>(((Wire.Answers) reply).answers());
            // A surplus answer says that the session has ended, or is somebody else's.
            var rest = answers.size() > admitted ? answers.getFirst() : held;
            answers.addAll(Collections.nCopies(batch.size() - answers.size(), rest));
            return new Wire.Answers(answers);
        });
    }

    private Promise<Wire> submitAll(Batch<C> batch, Leader leader) {
        long maxBytes = (long) engine.maxEntryBytes() - EntryFormat.OVERHEAD_BYTES - Integer.BYTES;
        batch.check((command, sent, sequence) -> {
            if (sent.bytes().length > maxBytes) {
                throw new RpcError(
                        ErrorCode.MALFORMED_REQUEST,
                        RaftProblem.ENTRY_TOO_LARGE.problem("the command is too large: it has " + sent.bytes().length
                                + " bytes, but the limit is " + maxBytes
                                + ". Split it, or raise both Limits.maxEntryBytes and the maxBytes of the codec"));
            }
            var refusal = programs.refusalOf(sent.bytes(), codecs.commands());
            if (refusal.isPresent()) {
                throw new RpcError(ErrorCode.ABORT, refusal.get());
            }
        });
        if (batch.version(0, batch.size()) <= applier.summary().version()) {
            return withinQuota(batch, leader);
        }
        return Promises.andThen(leader.activate(), obstacle -> {
            int active = applier.summary().version();
            batch.check((command, sent, sequence) -> {
                int version = codecs.declarationsOf(command).version();
                if (version > active) {
                    throw new RpcError(
                            ReplicaProtocol.VERSION_NOT_ACTIVE,
                            "the command needs version " + version + " of the program, but version " + active
                                    + " is active; " + obstacle);
                }
            });
            return withinQuota(batch, leader);
        });
    }

    private Promise<Wire> withinQuota(Batch<C> batch, Leader leader) {
        if (!quota.restrictsRequests()) {
            return leader.submit(batch);
        }
        var checked = engine.read(() -> {
            batch.check((command, sent, sequence) -> admit(command));
            return batch;
        });
        return Promises.andThen(checked, result -> leader.submit(result.get()));
    }

    private void admit(C command) {
        try {
            machine.admit(command, quota);
        } catch (RpcError refusal) {
            throw refusal;
        } catch (RuntimeException e) {
            throw new RpcError(ErrorCode.ABORT, "Machine.growthOf has thrown: " + e);
        }
    }
}
