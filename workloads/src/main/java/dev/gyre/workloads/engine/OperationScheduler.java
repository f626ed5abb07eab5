package dev.gyre.workloads.engine;

/** Starts operations on workers, from its start until it is stopped. */
interface OperationScheduler {
    /** Starts; the first operation may be due now. */
    void start();

    /** Stops starting operations. */
    void stop();

    /** Called when a worker is idle again. */
    void freed();
}
