package dev.gyre.net;

import dev.gyre.core.security.ClientCredentials;
import java.time.Duration;

/**
 * The credentials and timeouts of a {@link NetClient}. Instances are immutable.
 *
 * <pre>{@code
 * var credentials = ClientCredentials.NONE.trusting(Path.of("ca.pem")).withTokenFile(Path.of("app.token"));
 * var client = NetClient.to("kv:7000", Msg.class, NetClientOptions.DEFAULT.withCredentials(credentials));
 * }</pre>
 */
public final class NetClientOptions {
    /** No TLS, no credentials, and an attempt timeout of two seconds. */
    public static final NetClientOptions DEFAULT = new NetClientOptions(ClientCredentials.NONE, Duration.ofSeconds(2));

    private static final Duration MIN_ATTEMPT_TIMEOUT = Duration.ofMillis(10);
    private static final Duration MAX_ATTEMPT_TIMEOUT = Duration.ofDays(1);

    private final ClientCredentials credentials;
    private final Duration attemptTimeout;

    private NetClientOptions(ClientCredentials credentials, Duration attemptTimeout) {
        this.credentials = credentials;
        this.attemptTimeout = attemptTimeout;
    }

    /** Returns a copy with the given trusted authorities, client certificate and bearer token. */
    public NetClientOptions withCredentials(ClientCredentials credentials) {
        return new NetClientOptions(credentials, attemptTimeout);
    }

    /**
     * Returns a copy with the given time to wait for one node.
     *
     * <p>{@link NetClient#ask} repeats a request at another node after this time, or after half of its own timeout if
     * that is shorter; each further attempt gets twice as long. When a node does not answer a probe within half of this
     * time, the client also tries the next node.
     *
     * @param timeout from 10 milliseconds to one day
     * @throws IllegalArgumentException if the timeout is out of range
     */
    public NetClientOptions withAttemptTimeout(Duration timeout) {
        if (timeout.compareTo(MIN_ATTEMPT_TIMEOUT) < 0 || timeout.compareTo(MAX_ATTEMPT_TIMEOUT) > 0) {
            throw new IllegalArgumentException(
                    "the attempt timeout must be between 10 milliseconds and one day, but was " + timeout);
        }
        return new NetClientOptions(credentials, timeout);
    }

    /** Returns the credentials. */
    public ClientCredentials credentials() {
        return credentials;
    }

    /** Returns the time to wait for one node. */
    public Duration attemptTimeout() {
        return attemptTimeout;
    }
}
