package dev.gyre.stream.transport;

/** Thrown for a frame that contains a value which cannot be serialized. */
public final class UnsendableFrame extends IllegalArgumentException {
    /** Stands for the operator's name in messages, if a failure does not reveal it. */
    static final String UNKNOWN_OPERATOR = "records";

    private static final long serialVersionUID = 1L;

    private final String operator;

    UnsendableFrame(String operator, IllegalArgumentException cause) {
        super(cause.getMessage(), cause);
        this.operator = operator;
    }

    /** Returns the name of the operator whose value has caused a failure of the transport. */
    public static String operatorOf(IllegalArgumentException failure) {
        return failure instanceof UnsendableFrame frame ? frame.operator : UNKNOWN_OPERATOR;
    }
}
