package dev.gyre.maelstrom.engine;

/** A task that a driver advances: the driver lets time pass and delivers node events until the task is done. */
public interface NodeEventDrivenTask {
    /** Starts the task. */
    void start();

    /** Whether the task is done. */
    boolean isDone();

    /** Receives an event of a node. */
    void accept(NodeEvent event);
}
