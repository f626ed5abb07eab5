package dev.gyre.core.simulation;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.codec.Json;
import dev.gyre.core.explain.Recorder;
import dev.gyre.core.explain.Transmission;
import java.util.IdentityHashMap;
import java.util.Optional;

/** Follows the letters of a recorded run, through the copies that are made of them on their way. */
final class LetterRecorder {
    private final Recorder recorder;
    private final IdentityHashMap<Letter, Transmission> messages = new IdentityHashMap<>();

    LetterRecorder(Recorder recorder) {
        this.recorder = recorder;
    }

    /** Records a letter, unless its node already has. The host answers {@code init}, so no step belongs to that. */
    void sent(Letter letter) {
        if (recorder.isKeeping() && !letter.type().equals("init_ok")) {
            messages.computeIfAbsent(letter, absent -> recorder.sent(letter.src(), letter.dest(), body(letter)));
        }
    }

    void copied(Letter letter, Letter copy) {
        find(letter).ifPresent(message -> messages.put(copy, message));
    }

    void dropped(Letter letter, String reason) {
        find(letter).ifPresent(message -> message.dropped(reason));
    }

    Optional<Transmission> find(Letter letter) {
        return Optional.ofNullable(messages.get(letter));
    }

    static ObjectNode body(Letter letter) {
        return letter.body().orElseGet(() -> Json.MAPPER.createObjectNode().put("type", letter.type()));
    }
}
