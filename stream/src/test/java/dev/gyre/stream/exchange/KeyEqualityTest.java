package dev.gyre.stream.exchange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.ZoneId;
import java.util.Currency;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Checks that equal keys have equal hashes, or are rejected. */
class KeyEqualityTest {
    record AnyCase(String text) {
        @Override
        public boolean equals(Object other) {
            return other instanceof AnyCase that && that.text.equalsIgnoreCase(text);
        }

        @Override
        public int hashCode() {
            return text.toLowerCase(Locale.ROOT).hashCode();
        }
    }

    record ByIdOnly(long id, long version) {
        @Override
        public boolean equals(Object other) {
            return other instanceof ByIdOnly that && that.id == id;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(id);
        }
    }

    record Phone(String number) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Phone that && that.digits().equals(digits());
        }

        @Override
        public int hashCode() {
            return digits().hashCode();
        }

        private String digits() {
            return number.replace("-", "");
        }
    }

    record Shouted(String text) {
        @Override
        public String text() {
            return text.toUpperCase(Locale.ROOT);
        }
    }

    record Faithful(String text) {
        Faithful {
            text = text.strip().toLowerCase(Locale.ROOT);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Faithful that && that.text.equals(text);
        }

        @Override
        public int hashCode() {
            return text.length();
        }
    }

    @Test
    void anEqualsThatIgnoresCaseOrAComponentIsRejectedAtTheFirstKey() {
        assertThatThrownBy(() -> KeyHash.of(new AnyCase("ab")))
                .hasMessageContainingAll("AnyCase cannot be used as a key", "AnyCase[text=ab] equals AnyCase[text=AB]");
        assertThatThrownBy(() -> KeyHash.of(List.of(new ByIdOnly(1, 1))))
                .hasMessageContaining("ByIdOnly cannot be used as a key");
    }

    @Test
    void anyOtherEqualsIsRejectedWhenEqualKeysOccurAndStaysRejected() {
        KeyHash.of(new Phone("12-34"));
        assertThatThrownBy(() -> KeyHash.of(new Phone("1234"))).hasMessageContaining("Phone[number=12-34] equals");
        assertThatThrownBy(() -> KeyHash.of(new Phone("5"))).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aKeyThatASnapshotWouldChangeIsRejected() {
        assertThatThrownBy(() -> KeyHash.of(new Shouted("a"))).hasMessageContaining("does not equal a copy");
    }

    @Test
    void anEqualsThatAgreesWithTheComponentsLeavesTheHashAsItIs() {
        for (int i = 0; i < 100; i++) {
            assertThat(KeyHash.of(new Faithful(" Key" + i))).isEqualTo(KeyHash.of(List.of("key" + i)));
        }
    }

    @Test
    void valueTypesOfTheJdkAreHashedByTheirSpecifiedForm() {
        assertThat(KeyHash.of(List.of(ZoneId.of("Europe/Paris"), Currency.getInstance("EUR"), Locale.CANADA_FRENCH)))
                .isEqualTo(KeyHash.of(List.of("Europe/Paris", "EUR", "fr-CA")));
        assertThat(KeyHash.of(OptionalLong.of(3))).isEqualTo(KeyHash.of(Optional.of(3L)));
    }
}
