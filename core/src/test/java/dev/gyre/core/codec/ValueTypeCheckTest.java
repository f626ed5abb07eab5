package dev.gyre.core.codec;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ValueTypeCheckTest {
    private static void assertRefused(Class<?> type, String... texts) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ValueTypeCheck.ofValue(Json.MAPPER.constructType(type)))
                .withMessageContainingAll(texts);
    }

    static final class Invisible {
        public String name = "";
        long amount;
    }

    record Batch(Map<String, List<Optional<Invisible>>> items) {}

    static final class Misnamed {
        private final boolean isUrgent;

        Misnamed() {
            this(false);
        }

        Misnamed(boolean isUrgent) {
            this.isUrgent = isUrgent;
        }

        public boolean isUrgent() {
            return isUrgent;
        }
    }

    static final class WriteOnly {
        private long amount;

        public void setAmount(long amount) {
            this.amount = amount;
        }

        long amount() {
            return amount;
        }
    }

    @Test
    void fieldThatWouldBeLostIsRefused() {
        assertRefused(Invisible.class, "\"amount\" of", "@JsonProperty");
        assertRefused(Batch.class, "\"amount\" of");
        assertRefused(Misnamed.class, "\"isUrgent\" of");
        assertRefused(WriteOnly.class, "\"amount\" of");
    }

    static final class Uncreatable {
        public final long amount;

        Uncreatable(long amount, long factor) {
            this.amount = amount * factor;
        }
    }

    interface Open {}

    @Test
    void typeThatCannotBeCreatedIsRefused() {
        assertRefused(Uncreatable.class, "constructor without parameters");
        assertRefused(Open.class, "sealed interface");
    }

    static final class Bean {
        private boolean isUrgent;

        public boolean isUrgent() {
            return isUrgent;
        }

        public void setUrgent(boolean urgent) {
            isUrgent = urgent;
        }
    }

    static final class Derived {
        public final String text;
        private final int length;
        private int hash;

        @JsonCreator
        Derived(@JsonProperty("text") String text) {
            this.text = text;
            length = text.length();
        }

        int hash() {
            hash = hash == 0 ? length + text.hashCode() : hash;
            return hash;
        }
    }

    static final class Id {
        String text;

        @JsonCreator
        Id(String text) {
            this.text = text;
        }

        @JsonValue
        String text() {
            return text;
        }
    }

    sealed interface Tree {
        record Node(List<Tree> children, Bean bean, Derived derived, Id id, JsonNode json, Instant time)
                implements Tree {}
    }

    @Test
    void fieldsWithOtherNamesCachesAndOwnFormsAreAccepted() {
        assertThatCode(() -> ValueTypeCheck.ofValue(Json.MAPPER.constructType(Tree.class)))
                .doesNotThrowAnyException();
    }
}
