/**
 * The node API, the hosts that run nodes, a deterministic simulator, and checkers for histories. Raft, dataflows and
 * the TCP host are separate modules that build on this one.
 *
 * <p>Start with {@link dev.gyre.core.Service}, which you implement, {@link dev.gyre.core.host.Node}, which runs a
 * service as a process, and {@link dev.gyre.core.simulation.Simulation}, which tests it under faults.
 *
 * <p>Messages are converted to and from JSON by reflection. A module that uses Gyre must therefore open the packages
 * that contain its message records.
 */
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // the targets of the qualified exports are compiled after this module
module dev.gyre.core {
    requires transitive org.jspecify;
    requires transitive com.fasterxml.jackson.databind;
    requires com.fasterxml.jackson.datatype.jdk8;
    requires com.fasterxml.jackson.module.paramnames;
    requires java.management;
    requires java.naming;
    requires jdk.unsupported;
    requires org.apache.commons.io;
    requires org.jctools.core;
    requires org.objectweb.asm;
    requires org.slf4j;

    exports dev.gyre.core;
    exports dev.gyre.core.checker;
    exports dev.gyre.core.checker.elle;
    exports dev.gyre.core.checker.kafka;
    exports dev.gyre.core.collect;
    exports dev.gyre.core.history;
    exports dev.gyre.core.host;
    exports dev.gyre.core.json;
    exports dev.gyre.core.kv;
    exports dev.gyre.core.kv.service;
    exports dev.gyre.core.link;
    exports dev.gyre.core.security;
    exports dev.gyre.core.simulation;
    exports dev.gyre.core.storage;
    exports dev.gyre.core.audit to
            dev.gyre.maelstrom,
            dev.gyre.workloads;
    exports dev.gyre.core.checker.internal to
            dev.gyre.workloads;
    exports dev.gyre.core.codec to
            dev.gyre.admin,
            dev.gyre.formats,
            dev.gyre.jdbc,
            dev.gyre.kafka,
            dev.gyre.net,
            dev.gyre.raft,
            dev.gyre.replica,
            dev.gyre.stream;
    exports dev.gyre.core.config to
            dev.gyre.maelstrom,
            dev.gyre.net,
            dev.gyre.raft,
            dev.gyre.replica,
            dev.gyre.stream,
            dev.gyre.workloads;
    exports dev.gyre.core.disk to
            dev.gyre.admin,
            dev.gyre.net,
            dev.gyre.raft,
            dev.gyre.replica,
            dev.gyre.rocksdb,
            dev.gyre.stream;
    exports dev.gyre.core.explain to
            dev.gyre.junit,
            dev.gyre.maelstrom,
            dev.gyre.raft,
            dev.gyre.replica,
            dev.gyre.stream,
            dev.gyre.workloads;
    exports dev.gyre.core.harness to
            dev.gyre.junit,
            dev.gyre.maelstrom,
            dev.gyre.workloads;
    exports dev.gyre.core.health to
            dev.gyre.admin,
            dev.gyre.net,
            dev.gyre.raft,
            dev.gyre.stream;
    exports dev.gyre.core.host.realtime to
            dev.gyre.net;
    exports dev.gyre.core.library to
            dev.gyre.kafka,
            dev.gyre.net,
            dev.gyre.postgres,
            dev.gyre.raft;
    exports dev.gyre.core.log to
            dev.gyre.admin,
            dev.gyre.jdbc,
            dev.gyre.kafka,
            dev.gyre.maelstrom,
            dev.gyre.net,
            dev.gyre.operator,
            dev.gyre.postgres,
            dev.gyre.raft,
            dev.gyre.registry,
            dev.gyre.replica,
            dev.gyre.rocksdb,
            dev.gyre.stream;
    exports dev.gyre.core.loop to
            dev.gyre.admin,
            dev.gyre.net,
            dev.gyre.raft,
            dev.gyre.replica,
            dev.gyre.stream;
    exports dev.gyre.core.nemesis to
            dev.gyre.maelstrom,
            dev.gyre.workloads;
    exports dev.gyre.core.page to
            dev.gyre.net,
            dev.gyre.stream;
    exports dev.gyre.core.retry to
            dev.gyre.net,
            dev.gyre.replica;
    exports dev.gyre.core.search to
            dev.gyre.maelstrom,
            dev.gyre.workloads;
    exports dev.gyre.core.text to
            dev.gyre.maelstrom,
            dev.gyre.stream;
    exports dev.gyre.core.thread to
            dev.gyre.admin,
            dev.gyre.net,
            dev.gyre.registry,
            dev.gyre.replica,
            dev.gyre.stream;
    exports dev.gyre.core.types to
            dev.gyre.formats,
            dev.gyre.net,
            dev.gyre.postgres,
            dev.gyre.raft,
            dev.gyre.registry,
            dev.gyre.replica,
            dev.gyre.rocksdb,
            dev.gyre.stream;

    opens dev.gyre.core.codec to
            com.fasterxml.jackson.databind;
    opens dev.gyre.core.json to
            com.fasterxml.jackson.databind;
    opens dev.gyre.core.kv to
            com.fasterxml.jackson.databind;
    opens dev.gyre.core.link to
            com.fasterxml.jackson.databind;

    uses dev.gyre.core.host.NetworkHost;
}
