package dev.gyre.rocksdb;

import dev.gyre.core.Internal;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.state.DiskState;
import org.rocksdb.RocksDB;

/**
 * Internal. The service through which {@link dev.gyre.stream.StateStorage} finds this artifact.
 *
 * @hidden
 */
@Internal
public final class RocksDbProvider implements DiskState.Provider {
    /** Creates the provider; called by the service loader. */
    public RocksDbProvider() {}

    @Override
    public DiskState create(DiskState.Settings settings, Types types) {
        try {
            RocksDB.loadLibrary();
        } catch (RuntimeException | LinkageError e) {
            throw new IllegalStateException(
                    "the native library of RocksDB cannot be loaded on " + System.getProperty("os.name") + " "
                            + System.getProperty("os.arch") + ": " + e
                            + ". It is unpacked into java.io.tmpdir; if files"
                            + " there cannot be written or executed, set ROCKSDB_SHAREDLIB_DIR to another directory",
                    e);
        }
        return new SharedDatabases(settings, types);
    }
}
