package dev.gyre.workloads.operator;

import dev.gyre.core.nemesis.FaultType;

/** A fault that sends requests to nodes, and therefore has a state in each run. */
interface OperatorFault extends FaultType {
    /** Returns the instance that one run injects and heals. */
    FaultType forRun(Operator operator);
}
