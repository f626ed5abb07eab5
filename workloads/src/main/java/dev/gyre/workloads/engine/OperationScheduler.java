package dev.gyre.workloads.engine;

/** Starts operations on workers, from its start until it is stopped. */
interface OperationScheduler {
    /** Starts; the first operation may be due now. */
    void start();

    /** Stops starting operations. */
    void stop();

    /** Called when a worker is idle again. */
    void freed();

    /** Soon starts an additional operation on a node, if it has an idle worker and the operations are not given. */
    default void prompt(String node) {}
}
