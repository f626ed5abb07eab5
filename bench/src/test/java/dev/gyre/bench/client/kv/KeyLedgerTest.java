package dev.gyre.bench.client.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.bench.client.Payload;
import dev.gyre.bench.client.WrongResult;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class KeyLedgerTest {
    private final KeyLedger ledger = new KeyLedger(KeyLedger.KEYS);
    private final Map<String, String> store = new HashMap<>();

    @BeforeEach
    void writeEachKey() {
        for (long number = 0; number < KeyLedger.KEYS; number++) {
            int key = ledger.begin(number);
            store.put(KeyLedger.name(key), Payload.text(number));
            ledger.acknowledge(key);
        }
    }

    @Test
    void aWriteMayBeLostOnlyUntilItIsAcknowledged() {
        int key = ledger.begin(KeyLedger.KEYS);
        ledger.verify(store);

        ledger.acknowledge(key);

        assertThatThrownBy(() -> ledger.verify(store))
                .isInstanceOf(WrongResult.class)
                .hasMessageContaining("key-0 should be the value of write 10000");
    }

    @Test
    void aKeyWithAnOpenWriteIsSkippedAndMayHaveItsValue() {
        int open = ledger.begin(KeyLedger.KEYS);
        store.put(KeyLedger.name(open), Payload.text(KeyLedger.KEYS));
        ledger.verify(store);

        for (int i = 0; i < KeyLedger.KEYS; i++) {
            int key = ledger.begin(KeyLedger.KEYS + 1L + i);
            assertThat(key).isNotEqualTo(open);
            ledger.acknowledge(key);
        }
    }
}
