package dev.gyre.raft.session;

import dev.gyre.raft.Mutant;
import dev.gyre.raft.MutantList;
import java.util.List;

/** Bugs to plant in the client sessions. */
public final class SessionMutants {
    private static final List<Mutant> ALL = List.of(
            replace("Sessions", "if (known != null)", "if (known != null && request.acknowledged() > 0)"),
            replace(
                    "Sessions",
                    "return new SessionOutcome.Forgotten<>();",
                    "return new SessionOutcome.Full<>(session.acknowledged());"),
            replace(
                    "Sessions",
                    "request.sequence() <= session.acknowledged()",
                    "request.sequence() < session.acknowledged()"),
            replace("Sessions", "session.acknowledge(request.acknowledged());", ""),
            replace("Sessions", "timeNanos = Math.max(timeNanos, newTimeNanos)", "timeNanos = newTimeNanos"),
            replace("Sessions", "use(request.session(), session);", ""),
            replace("Sessions", "sessions.putLast(id, session);", "sessions.put(id, session);"),
            replace("Sessions", "session.use(timeNanos);", ""),
            replace("Sessions", "use(session, found);", ""),
            replace("Sessions", "> settings.idleTimeoutNanos()", ">= settings.idleTimeoutNanos()"),
            replace(
                    "Sessions",
                    "sessions.size() > settings.maxSessions()",
                    "sessions.size() >= settings.maxSessions()"),
            replace(
                    "Sessions",
                    "sessions.size() >= settings.maxSessions()",
                    "sessions.size() > settings.maxSessions()"),
            replace("Sessions", "new ClientSession(timeNanos, 0)", "new ClientSession(0, 0)"),
            replace("ClientSession", "if (upTo > acknowledged)", "if (upTo != acknowledged)"),
            replace("ClientSession", "sequences[start] <= upTo", "sequences[start] < upTo"),
            replace("ClientSession", "System.arraycopy(answers, place, answers, place + 1, end - place);", ""),
            replace("ClientSession", "answerBytes -= answers[start].length", "answerBytes -= 0"),
            replace("ClientSession", "<= settings.window()", "< settings.window()"),
            replace(
                    "ClientSession",
                    "answerBytes < settings.maxAnswerBytes()",
                    "answerBytes <= settings.maxAnswerBytes()"),
            replace("SessionSnapshotFormat", "putLong(session.lastUsedNanos())", "putLong(stored.timeNanos)"),
            replace("SessionSnapshotFormat", "putLong(session.acknowledged())", "putLong(0)"),
            replace("SessionSnapshotFormat", ".putLong(stored.lastRegistered)", ".putLong(stored.timeNanos)"));

    public static final MutantList LIST = new MutantList("sessions", ALL, 1, SessionSweep.class, 50, List.of());

    private SessionMutants() {}

    private static Mutant replace(String file, String code, String bug) {
        return new Mutant(code + (bug.isEmpty() ? " is removed" : " becomes " + bug), "session/" + file, code, bug);
    }
}
