package dev.gyre.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class UpsertDialectTest {
    private static String upsert(UpsertDialect dialect, List<String> others) {
        return dialect.upsert("t", List.of("a", "b"), others, "INSERT");
    }

    @Test
    void eachDatabaseIsToldInItsWay() {
        assertThat(upsert(UpsertDialect.ON_CONFLICT, List.of("c", "d")))
                .isEqualTo("INSERT ON CONFLICT (a, b) DO UPDATE SET c = EXCLUDED.c, d = EXCLUDED.d");
        assertThat(upsert(UpsertDialect.ON_DUPLICATE_KEY, List.of("c")))
                .isEqualTo("INSERT ON DUPLICATE KEY UPDATE c = VALUES(c)");
        assertThat(upsert(UpsertDialect.MERGE, List.of("c")))
                .isEqualTo("MERGE INTO t AS t USING (VALUES (?, ?, ?)) AS s (a, b, c) ON t.a = s.a AND t.b = s.b"
                        + " WHEN MATCHED THEN UPDATE SET c = s.c"
                        + " WHEN NOT MATCHED THEN INSERT (a, b, c) VALUES (s.a, s.b, s.c)");
    }

    @Test
    void rowsThatAreAllKeyStay() {
        assertThat(upsert(UpsertDialect.ON_CONFLICT, List.of())).isEqualTo("INSERT ON CONFLICT (a, b) DO NOTHING");
        assertThat(upsert(UpsertDialect.ON_DUPLICATE_KEY, List.of()))
                .isEqualTo("INSERT ON DUPLICATE KEY UPDATE a = VALUES(a), b = VALUES(b)");
        assertThat(upsert(UpsertDialect.MERGE, List.of()))
                .endsWith("ON t.a = s.a AND t.b = s.b WHEN NOT MATCHED THEN INSERT (a, b) VALUES (s.a, s.b)");
    }
}
