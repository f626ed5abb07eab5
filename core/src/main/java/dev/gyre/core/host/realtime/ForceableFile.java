package dev.gyre.core.host.realtime;

import dev.gyre.core.Outcome;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageFile;

/** A file on a disk that takes its time. */
public interface ForceableFile extends StorageFile {
    /** Makes durable what was written, and waits for it: for a thread that may. */
    Outcome<Storage.Synced> force();
}
