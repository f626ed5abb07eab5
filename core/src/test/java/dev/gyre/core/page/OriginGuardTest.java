package dev.gyre.core.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.NodeProblem;
import dev.gyre.core.Problem;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OriginGuardTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # Tools, probes without a host, and forwarded ports
            POST | localhost                |                                       | OWN_NAMES  |
            POST | LOCALHOST:1              |                                       | OWN_NAMES  |
            POST | 127.0.0.1                |                                       | OWN_NAMES  |
            POST | 127.1.2.3:80             |                                       | OWN_NAMES  |
            POST | 0.0.0.0:8080             |                                       | OWN_NAMES  |
            POST | 10.0.0.8                 |                                       | OWN_NAMES  |
            POST | [::1]                    |                                       | OWN_NAMES  |
            POST | [2001:DB8::7]:8080       |                                       | OWN_NAMES  |
            POST | [fe80::1%25eth0]         |                                       | OWN_NAMES  |
            POST | Jobs.Example:8080        |                                       | OWN_NAMES  |
            POST |                          |                                       | OWN_NAMES  |
            POST | ''                       |                                       | OWN_NAMES  |
            # Names that another site may own
            GET  | evil.example             |                                       | OWN_NAMES  | FOREIGN_HOST
            GET  | localhost.evil.example   |                                       | OWN_NAMES  | FOREIGN_HOST
            GET  | 127.0.0.1.evil.example   |                                       | OWN_NAMES  | FOREIGN_HOST
            GET  | evil.example:127.0.0.1   |                                       | OWN_NAMES  | FOREIGN_HOST
            GET  | 127.0.0.256              |                                       | OWN_NAMES  | FOREIGN_HOST
            GET  | 127.1                    |                                       | OWN_NAMES  | FOREIGN_HOST
            GET  | [evil.example]           |                                       | OWN_NAMES  | FOREIGN_HOST
            GET  | localhost@evil.example   |                                       | OWN_NAMES  | FOREIGN_HOST
            POST | evil.example             | http://evil.example                   | OWN_NAMES  | FOREIGN_HOST
            GET  | localhost evil.example   |                                       | ANY_NAME   | FOREIGN_HOST
            # The own page, directly and through proxies
            POST | localhost:80             | http://LOCALHOST:80                   | OWN_NAMES  |
            POST | jobs.example             | https://jobs.example                  | OWN_NAMES  |
            GET  | n0.svc                   |                                       | ANY_NAME   |
            POST | a_b:1                    | http://a_b:1                          | ANY_NAME   |
            POST | n0.svc                   | https://n0.svc                        | HTTPS_ONLY |
            # Pages of other sites
            GET  | localhost                | http://evil.example                   | OWN_NAMES  |
            HEAD | localhost                | http://evil.example                   | OWN_NAMES  |
            POST | localhost                | http://evil.example                   | OWN_NAMES  | FOREIGN_ORIGIN
            POST | localhost                | null                                  | OWN_NAMES  | FOREIGN_ORIGIN
            POST | localhost                | http://localhost:1                    | OWN_NAMES  | FOREIGN_ORIGIN
            POST | localhost                | http://localhost http://evil.example  | OWN_NAMES  | FOREIGN_ORIGIN
            PUT  |                          | http://evil.example                   | OWN_NAMES  | FOREIGN_ORIGIN
            POST | n0.svc                   | https://evil.example                  | ANY_NAME   | FOREIGN_ORIGIN
            POST | n0.svc                   | http://n0.svc                         | HTTPS_ONLY | FOREIGN_ORIGIN
            """)
    void onlyRequestsThatAnotherSiteCouldAbuseAreRefused(
            String method,
            @Nullable String hosts,
            @Nullable String origins,
            OriginGuard.Reach reach,
            @Nullable NodeProblem expected) {
        var refusal = new OriginGuard("jobs.example").refusal(method, headers(hosts), headers(origins), reach);
        assertThat(refusal.map(Problem::code))
                .isEqualTo(Optional.ofNullable(expected).map(NodeProblem::id));
    }

    private static List<String> headers(@Nullable String values) {
        return values == null ? List.of() : List.of(values.split(" ", -1));
    }
}
