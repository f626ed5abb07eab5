package dev.gyre.raft.admin;

import dev.gyre.core.Promise;
import java.util.List;

/** The administrative operations on the sessions of a group's clients. */
public interface SessionAdmin {
    /** Returns the open sessions. */
    Promise<List<GroupRequest.SessionUse>> list();

    /** Ends a session, whoever owns it. The promise fails if it is not open. */
    Promise<?> end(long session);
}
