package dev.gyre.stream.types;

/** Thrown for a value of a class that the job cannot serialize. */
public final class UnserializableType extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private final Class<?> type;

    public UnserializableType(Class<?> type, String message) {
        super(message);
        this.type = type;
    }

    public Class<?> type() {
        return type;
    }
}
