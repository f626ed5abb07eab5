package dev.gyre.compatibility;

import dev.gyre.core.host.StdioHost;
import dev.gyre.core.kv.KvMessage;
import dev.gyre.examples.raftkv.RaftKvNode;
import dev.gyre.examples.streamcount.StreamCountNode;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;

/**
 * The programs of the upgrade tests. Each {@link Version} loads these class files, so a program may use only API that
 * the oldest release on which it runs has.
 */
public enum HostedProgram {
    RAFT_KV,
    KEY_LIST,
    STREAM_COUNT;

    /** Runs a node until its input ends, and returns its exit code. */
    public int run(Path data, InputStream in, OutputStream out) {
        StdioHost<?, ?> host = switch (this) {
            case RAFT_KV -> new StdioHost<>(KvMessage.class, RaftKvNode::new, List.of("--snapshot-kib", "1"));
            case KEY_LIST -> KeyListNode.host();
            case STREAM_COUNT -> new StdioHost<>(StreamCountNode.Msg.class, StreamCountNode::new, List.of());
        };
        return host.dataIn(data).run(in, out);
    }
}
