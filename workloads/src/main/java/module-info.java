/** Maelstrom's workloads and their checkers. See {@link dev.gyre.workloads.Workload}. */
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // the target of the qualified exports is compiled after this module
open module dev.gyre.workloads {
    requires transitive dev.gyre.core;
    requires org.slf4j;

    exports dev.gyre.workloads;
    exports dev.gyre.workloads.edn to
            dev.gyre.maelstrom;
    exports dev.gyre.workloads.engine to
            dev.gyre.maelstrom;
    exports dev.gyre.workloads.journal to
            dev.gyre.maelstrom;
    exports dev.gyre.workloads.json to
            dev.gyre.maelstrom;
    exports dev.gyre.workloads.operator to
            dev.gyre.maelstrom;
    exports dev.gyre.workloads.result to
            dev.gyre.maelstrom;
    exports dev.gyre.workloads.shrink to
            dev.gyre.maelstrom;
    exports dev.gyre.workloads.simulate to
            dev.gyre.maelstrom;
    exports dev.gyre.workloads.spec to
            dev.gyre.maelstrom;
    exports dev.gyre.workloads.sweep to
            dev.gyre.maelstrom;
    exports dev.gyre.workloads.text to
            dev.gyre.maelstrom;
}
