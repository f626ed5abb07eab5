package dev.gyre.stream.operator;

/**
 * An operator's way for records that are common at the start and rare later, such as the first of each key. A compiler would inline it, by the profile of the start; the operator would then be too large to be
 * inlined itself into the loop over a batch.
 */
interface RareRecords {
    /** As {@link Operator#record}. */
    void takeRare(Object key, int hash, Object value, long time);

    /** Makes that call, {@linkplain NotInlined not inlined}. It is here since a {@linkplain SpecialisedClass copy of a class} cannot have lambdas. */
    static void give(RareRecords operator, Object key, int hash, Object value, long time) {
        NotInlined.run(() -> operator.takeRare(key, hash, value, time));
    }
}
