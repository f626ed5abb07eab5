package dev.gyre.workloads.engine;

/** Starts operations on workers, from its start until it is stopped. */
interface OperationScheduler {
    /** Starts; the first operation may be due now. */
    void start();

    /** Stops starting operations. */
    void stop();

    /** Called when a worker is idle again. */
    void freed();

    /** Soon starts a few additional operations on the idle workers of a node, unless the operations are given. */
    default void prompt(String node) {}
}
