package dev.gyre.operator.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class AuthorityTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    @Test
    void aCertificateIsRenewedMonthsBeforeItExpires() throws Exception {
        var authority = Authority.create("job", NOW);
        var node = authority.issue(List.of("n0"), NOW);
        assertThat(authority.mustRenew(node, NOW.plus(Duration.ofDays(240)))).isFalse();
        assertThat(authority.mustRenew(node, NOW.plus(Duration.ofDays(250)))).isTrue();
    }

    @Test
    void aCertificateOfAReplacedAuthorityIsRenewed() throws Exception {
        var node = Authority.create("job", NOW).issue(List.of("n0"), NOW);
        assertThat(Authority.create("job", NOW).mustRenew(node, NOW)).isTrue();
    }
}
