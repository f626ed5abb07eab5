package dev.gyre.stream.operator;

import dev.gyre.stream.exchange.Item;

/**
 * An operator directly before an exchange that holds records back in order to send fewer. It is flushed before any
 * barrier or marker passes, so its contents are never part of a snapshot or a state migration.
 */
public abstract class PreExchangeBuffer extends Operator {
    protected PreExchangeBuffer(Operator next) {
        super(next);
    }

    /** Emits everything that is buffered. The outlet calls this before it sends an {@link Item.Control}. */
    public abstract void flush();

    @Override
    public void idle() {
        flush(); // the receivers release the records that they hold back, which these may precede
        next.idle();
    }

    @Override
    public void end() {
        flush();
        next.end();
    }
}
