package dev.gyre.core.simulation;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.codec.Json;
import dev.gyre.core.explain.Recorder;
import dev.gyre.core.explain.Transmission;
import java.util.IdentityHashMap;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Follows the letters of a recorded run from the step that sends them to the steps that handle their copies. */
final class LetterRecorder implements SimulatedNetwork.Observer {
    private final Recorder recorder;
    private final IdentityHashMap<Letter, Transmission> messages = new IdentityHashMap<>();
    private Optional<Transmission> arriving = Optional.empty();

    LetterRecorder(Recorder recorder) {
        this.recorder = recorder;
    }

    /** Records a letter, unless its node already has. The host answers {@code init}, so no step belongs to that. */
    void sending(Letter letter) {
        if (recorder.isKeeping() && !letter.type().equals("init_ok") && !messages.containsKey(letter)) {
            messages.put(letter, recorder.sent(letter.src(), letter.dest(), body(letter)));
        }
    }

    @Override
    public void sent(long number, Letter letter) {
        sending(letter);
    }

    @Override
    public void received(long number, Letter letter) {
        arriving = find(letter);
    }

    /** Recognizes the copy that a node has been given of the letter that the network is delivering. */
    void queued(Letter copy) {
        arriving.ifPresent(message -> messages.putIfAbsent(copy, message));
        arriving = Optional.empty();
    }

    @Override
    public void dropped(long number, Letter letter, String reason) {
        find(letter).ifPresent(message -> message.dropped(reason));
    }

    Optional<Transmission> find(@Nullable Letter letter) {
        return Optional.ofNullable(messages.get(letter));
    }

    static ObjectNode body(Letter letter) {
        return letter.body().orElseGet(() -> Json.MAPPER.createObjectNode().put("type", letter.type()));
    }
}
