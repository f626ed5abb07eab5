package dev.gyre.stream.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.gyre.stream.codec.Types;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ChangeTest {
    private static final class Application {
        record Change(String what) {}
    }

    record Audit(Change<Application.Change> change) {}

    @Test
    void isSerializedWithoutRegistration() {
        var changes = List.of(Change.insert("a"), Change.update("a", "b"), Change.delete("b"));
        var types = Types.builtIn();
        assertThat(types.fromBytes(types.toBytes(changes, "changes"), "changes"))
                .isEqualTo(changes);
    }

    @Test
    void leavesItsNameToAClassOfTheApplication() {
        var audit = new Audit(Change.insert(new Application.Change("price")));
        var types = Types.builtIn().with(Audit.class, Change.class);
        assertThat(types.fromBytes(types.toBytes(audit, "audit"), "audit")).isEqualTo(audit);
    }

    @Test
    void aFilterTurnsAnUpdateIntoAnInsertionADeletionOrNothing() {
        assertThat(Change.update(1, 2).filter(n -> n > 1)).contains(Change.insert(2));
        assertThat(Change.update(1, 2).filter(n -> n < 2)).contains(Change.delete(1));
        assertThat(Change.update(1, 2).filter(n -> n > 2)).isEmpty();
    }

    @Test
    void needsARow() {
        assertThatIllegalArgumentException().isThrownBy(() -> new Change<>(Optional.empty(), Optional.empty()));
    }
}
