package dev.gyre.core.link;

/** A channel at its sender: what it carries, and what it may still send. */
final class OutChannel {
    final String name;
    final Allowance data = new Allowance();
    final Allowance control = new Allowance();
    /** The item that bears the schema on this connection; 0 while none does. */
    long schemaSequence;

    private String schema = "";
    private boolean hasSchema;
    private long dataCount;

    /** What may be sent on one of the two credits of a channel. */
    static final class Allowance {
        private long sent;
        private long limit;

        /** What was refused for want of room, and whose owner is to be told when there is; 0 when there is none. */
        long wanted;
    }

    OutChannel(String name, LinkFrame.Sizes sizes) {
        this.name = name;
        data.limit = sizes.dataWindowBytes();
        control.limit = sizes.controlWindowBytes();
    }

    String schema() {
        return schema;
    }

    boolean fits(String other) {
        return !hasSchema || schema.equals(other);
    }

    void carry(String itsSchema) {
        hasSchema = true;
        schema = itsSchema;
    }

    long dataCount() {
        return dataCount;
    }

    /** What may still be sent. */
    long credit(boolean isData) {
        return allowance(isData).limit - allowance(isData).sent;
    }

    void sent(boolean isData, int bytes) {
        allowance(isData).sent += bytes;
        if (isData) {
            dataCount++;
        }
    }

    private Allowance allowance(boolean isData) {
        return isData ? data : control;
    }

    /** Takes a credit: the highest counts, since they may come late or again. */
    void raise(LinkFrame.Credit credit) {
        data.limit = Math.max(data.limit, credit.dataBytes());
        control.limit = Math.max(control.limit, credit.controlBytes());
    }
}
