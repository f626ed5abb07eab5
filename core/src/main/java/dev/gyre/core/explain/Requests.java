package dev.gyre.core.explain;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** The application's requests in a recorded run, by which their replies and commands find the steps that made them. */
final class Requests {
    /** The messages that await replies, by their senders and ids. */
    private final Map<String, Transmission> calls = new LinkedHashMap<>();

    /** The last step that has submitted a command, and the last that has applied it, by its text. */
    private final Map<String, Step> submitters = new LinkedHashMap<>();

    private final Map<String, Step> appliers = new LinkedHashMap<>();
    private final Map<String, String> firstReplicas = new LinkedHashMap<>();

    /** Registers a message, and links it to its request if it is a reply. */
    void sent(Transmission message) {
        message.request = find(message.dest, message.inReplyTo).orElse(null);
        message.isOfApplication |= message.request != null || message.isFromClient();
        if (message.isOfApplication && message.id >= 0) {
            calls.put(message.src + " " + message.id, message);
            message.setAwaited(message.inReplyTo < 0);
        }
    }

    Optional<Transmission> find(String sender, long id) {
        return Optional.ofNullable(calls.get(sender + " " + id));
    }

    void submitted(String command, Step step) {
        submitters.put(command, step);
    }

    /** Returns whether no other replica has applied an entry before. A replica that has restarted counts as another. */
    boolean isFirstToApply(String replica, String entry) {
        return firstReplicas.computeIfAbsent(entry, absent -> replica).equals(replica);
    }

    void applied(String command, Step step) {
        appliers.put(command, step);
        Optional.ofNullable(submitters.get(command)).ifPresent(step.causes::add);
    }

    Optional<Step> applierSince(String command, Step submitter) {
        return Optional.ofNullable(appliers.get(command)).filter(step -> step.number >= submitter.number);
    }
}
