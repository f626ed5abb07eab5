package dev.gyre.stream.operator;

/**
 * The output through which a source partition feeds its chain.
 *
 * <p>It deliberately catches nothing. An exception handler here would keep every field of a record alive to the end of
 * the chain, which costs a third of the throughput. Instead, each operator that can precede an exchange attaches the
 * record to its own failures.
 */
public final class SourceOutput extends AbstractSourceOutput {
    private final Operator head;

    public SourceOutput(Operator head) {
        super(head);
        this.head = head;
    }

    /**
     * Does not call the other {@code emit}. In a JVM that is busy compiling, a method that only delegates is often
     * optimised before its callee has a profile, and the chain is then never inlined into the source's loop.
     */
    @Override
    public void emit(Object value) {
        emitted++;
        head.record(Operator.NO_KEY, 0, value, Operator.NO_TIME);
    }

    @Override
    public void emit(Object value, long time) {
        emitted++;
        head.record(Operator.NO_KEY, 0, value, time);
    }
}
