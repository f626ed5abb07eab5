package dev.gyre.replica.state;

import dev.gyre.core.RpcError;
import dev.gyre.core.StorageException;
import dev.gyre.core.explain.Inspector;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.IdentityHashMap;

/** Reports to a simulation the exceptions of the application that a replica survives. */
public final class ExceptionReporter {
    /** The reporter of a replica that is not simulated. */
    public static final ExceptionReporter NONE = new ExceptionReporter(Inspector.NONE);

    private final Inspector inspector;

    public ExceptionReporter(Inspector inspector) {
        this.inspector = inspector;
    }

    Inspector inspector() {
        return inspector;
    }

    /**
     * Reports an exception, unless it is a refusal or comes from the node's storage, which a simulation makes fail.
     *
     * @param what the code that threw, as the subject of a sentence
     */
    public void threw(String what, Throwable failure) {
        if (!inspector.equals(Inspector.NONE) && !(failure instanceof RpcError) && !isFromStorage(failure)) {
            inspector.threw(what, failure);
        }
    }

    /** Reports an exception of code that stores or loads a machine, which may fail for a bad disk or a bad backup. */
    public void threwWhileStoring(String what, Throwable failure) {
        if (!(failure instanceof IOException || failure instanceof UncheckedIOException)) {
            threw(what, failure);
        }
    }

    private static boolean isFromStorage(Throwable failure) {
        var seen = Collections.newSetFromMap(new IdentityHashMap<Throwable, Boolean>());
        for (var cause = failure; cause != null && seen.add(cause); cause = cause.getCause()) {
            if (cause instanceof StorageException) {
                return true;
            }
        }
        return false;
    }
}
