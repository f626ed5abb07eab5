package dev.gyre.core.link;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The sending half of a link. It opens connections, and transmits and retransmits the items that its
 * {@link CreditSendWindow} has accepted. Its states are:
 *
 * <pre>
 * IDLE ─ first send ─► CONNECTING ─ Welcome ─► UP
 *                       ▲      └─ timeout, refused ──► WAITING ◄─ silence, refused (from UP)
 *                       └─────── back-off is over ───────┘
 * </pre>
 */
final class OutLink<P> {
    /**
     * The amount retransmitted after a timeout: enough to reveal a gap, without flooding a receiver that is merely
     * slow.
     */
    private static final int RESEND_BYTES = 64 << 10;

    private static final int MAX_RESEND_DOUBLINGS = 4;

    private enum State {
        IDLE,
        CONNECTING,
        UP,
        WAITING
    }

    private final LinkContext<P> context;
    private final String peer;
    private final ReconnectBackoff backoff;
    private final CreditSendWindow<P> outbox;
    private final RetransmitBuffer<P> retained;
    private State state = State.IDLE;
    private long generation;
    private long receiverIncarnation;
    private long nextToSend = 1;
    private long attemptNanos;
    private long pingNanos;
    private long silentNanos;
    private long resendNanos;
    private int resends;

    OutLink(LinkContext<P> context, String peer) {
        this.context = context;
        this.peer = peer;
        this.backoff = new ReconnectBackoff(context.settings, context.random);
        this.outbox = new CreditSendWindow<>(context, peer);
        this.retained = outbox.retained();
    }

    /**
     * Lets {@code add} put items into the window unless the link refuses the send, and transmits them if the link is
     * up.
     */
    Sent send(String channel, Stamp stamp, long now, Function<CreditSendWindow<P>, Sent> add) {
        var obstacle = obstacle(channel, stamp, now);
        if (obstacle != null) {
            return obstacle;
        }
        var outcome = add.apply(outbox);
        if (state == State.UP && nextToSend < retained.next()) {
            if (nextToSend == retained.first()) {
                progress(now); // nothing was in flight, so start the retransmission timer
            }
            sendNew();
        }
        return outcome;
    }

    /** Returns the reason why nothing can be sent, or null if there is none. Opens the link if it is idle. */
    private @Nullable Sent obstacle(String channel, Stamp stamp, long now) {
        var obstacle = outbox.obstacle(channel, stamp);
        if (obstacle != null) {
            return obstacle;
        }
        if (state == State.IDLE) {
            if (!context.isKnown.test(peer)) {
                return new Sent.NotFound(peer);
            }
            connect(now);
        }
        return state != State.UP && backoff.isDown(now) ? new Sent.PeerDown(backoff.reason()) : null;
    }

    private Connection connection() {
        return new Connection(context.incarnation, receiverIncarnation, generation);
    }

    private void sendNew() {
        for (var entry : retained.range(nextToSend, retained.next())) {
            sendItem(entry);
        }
        nextToSend = retained.next();
    }

    private void sendItem(RetransmitBuffer.Entry<P> entry) {
        context.send(peer, outbox.frame(connection(), entry));
    }

    /** See {@link Links#connectNow}. */
    void connectNow(long now) {
        if (state != State.UP) {
            connect(now);
        }
    }

    private void connect(long now) {
        generation++;
        state = State.CONNECTING;
        attemptNanos = now + context.settings.connectTimeoutNanos();
        context.send(
                peer,
                new LinkFrame.Hello<>(connection(), Links.PROTOCOL, context.self, peer, context.settings.sizes()));
    }

    void tick(long now) {
        switch (state) {
            case CONNECTING -> {
                if (now >= attemptNanos) {
                    fail("no answer in " + context.settings.connectTimeoutNanos() + " ns", now);
                }
            }
            case WAITING -> {
                if (now >= attemptNanos) {
                    if (context.isKnown.test(peer)) {
                        connect(now);
                    } else {
                        fail("it is not known", now);
                    }
                }
            }
            case UP -> tickUp(now);
            case IDLE -> {}
        }
        if (backoff.shouldReportDown(now)) {
            context.emit(new LinkEvent.Down(peer, backoff.reason()));
        }
    }

    private void tickUp(long now) {
        if (now >= silentNanos) {
            fail("silent for " + context.settings.silenceNanos() + " ns", now);
            return;
        }
        if (now >= pingNanos) {
            pingNanos = now + context.settings.heartbeatNanos();
            context.send(peer, new LinkFrame.Ping<>(connection(), retained.next()));
        }
        if (now >= resendNanos && !retained.isEmpty()) {
            resends = Math.min(resends + 1, MAX_RESEND_DOUBLINGS);
            resendNanos = now + (context.settings.resendNanos() << resends);
            var oldest = retained.oldest();
            for (int bytes = 0; bytes < RESEND_BYTES && oldest.hasNext(); ) {
                var entry = oldest.next();
                bytes += entry.bytes();
                sendItem(entry);
            }
        }
    }

    private void progress(long now) {
        resends = 0;
        resendNanos = now + context.settings.resendNanos();
    }

    private void fail(String reason, long now) {
        if (state != State.WAITING) {
            context.emit(new LinkEvent.Disconnected(peer, reason));
        }
        state = State.WAITING;
        attemptNanos = backoff.failed(reason, now);
    }

    void welcome(LinkFrame.Welcome<P> welcome, long now) {
        long itsIncarnation = welcome.connection().receiverIncarnation();
        boolean isOurs = welcome.connection().senderIncarnation() == context.incarnation
                && welcome.connection().generation() == generation
                && itsIncarnation >= Math.max(1, receiverIncarnation);
        if (!isOurs) {
            return; // from an older connection or incarnation
        }
        if (state == State.UP && itsIncarnation != receiverIncarnation) {
            fail("it has restarted as incarnation " + itsIncarnation, now);
        } else if (state == State.CONNECTING) {
            if (receiverIncarnation != 0 && itsIncarnation != receiverIncarnation) {
                outbox.restarted(itsIncarnation);
            }
            receiverIncarnation = itsIncarnation;
            if (welcome.next() < retained.first() || welcome.next() > retained.next()) {
                failAt(welcome.next(), now);
            } else {
                up(welcome.next(), now);
            }
        }
    }

    /** See {@link Links#expect}. */
    void expect(long itsIncarnation, long now) {
        if (itsIncarnation <= receiverIncarnation) {
            return;
        }
        boolean isFirst = receiverIncarnation == 0;
        receiverIncarnation = itsIncarnation;
        if (!isFirst) {
            outbox.restarted(itsIncarnation);
        }
        if (state != State.IDLE) {
            fail("it has restarted as incarnation " + itsIncarnation, now);
            attemptNanos = now; // the peer is known to be up, so skip the backoff
        }
    }

    private void up(long next, long now) {
        state = State.UP;
        backoff.succeeded();
        context.emit(new LinkEvent.Up(peer, generation));
        pingNanos = now + context.settings.heartbeatNanos();
        silentNanos = now + context.settings.silenceNanos();
        progress(now);
        outbox.connected();
        retained.acknowledged(next);
        nextToSend = next;
        sendNew();
    }

    private void failAt(long next, long now) {
        fail(
                "it expects item " + next + ", but only items " + retained.first() + " to " + retained.next()
                        + " can be sent next",
                now);
    }

    void ack(LinkFrame.Ack<P> ack, long now) {
        if (state != State.UP || !ack.connection().equals(connection())) {
            return;
        }
        if (ack.next() > retained.next()) {
            failAt(ack.next(), now);
            return;
        }
        silentNanos = now + context.settings.silenceNanos();
        if (ack.next() > retained.first()) {
            progress(now);
        }
        outbox.acknowledged(ack);
        if (ack.gapEnd() > ack.next()) {
            retained.range(ack.next(), Math.min(ack.gapEnd(), nextToSend)).forEach(this::sendItem);
        }
    }

    void refused(LinkFrame.Refused<P> frame, long now) {
        boolean isCurrent = frame.connection().senderIncarnation() == context.incarnation
                && frame.connection().generation() == generation;
        if (isCurrent && (state == State.UP || state == State.CONNECTING)) {
            fail("refused: " + frame.reason(), now);
        }
    }

    long deadlineNanos() {
        long own = switch (state) {
            case CONNECTING, WAITING -> attemptNanos;
            case UP -> Math.min(Math.min(pingNanos, silentNanos), retained.isEmpty() ? Long.MAX_VALUE : resendNanos);
            case IDLE -> Long.MAX_VALUE;
        };
        return Math.min(own, backoff.downAtNanos());
    }

    long retainedBytes() {
        return retained.dataBytes() + retained.controlBytes();
    }
}
