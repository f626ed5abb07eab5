package dev.gyre.core.security;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/**
 * The authorities that a client trusts, and the certificate or token with which it proves who it is.
 *
 * <pre>{@code
 * var credentials = ClientCredentials.NONE.trusting(Path.of("ca.pem")).withTokenFile(Path.of("admin.token"));
 * }</pre>
 *
 * <p>Each method that takes a file reads it at once, and throws {@link IllegalArgumentException} if it is unusable.
 * Files are read again when they change. Instances are immutable and thread-safe.
 */
public final class ClientCredentials {
    /** No TLS and no token. */
    public static final ClientCredentials NONE =
            new ClientCredentials(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    /** The environment variable from which command-line clients take a token. */
    public static final String TOKEN_VARIABLE = "GYRE_TOKEN";

    private record KeyFiles(Path certificate, Path key) {}

    private final Optional<Path> authorities;
    private final Optional<KeyFiles> keyFiles;
    private final Optional<SSLContext> context;
    private final Optional<Supplier<String>> token;

    private ClientCredentials(
            Optional<Path> authorities,
            Optional<KeyFiles> keyFiles,
            Optional<SSLContext> context,
            Optional<Supplier<String>> token) {
        this.authorities = authorities;
        this.keyFiles = keyFiles;
        this.context = context;
        this.token = token;
    }

    /**
     * Returns the credentials that a command line gives with {@code --tls-ca}, {@code --tls-cert}, {@code --tls-key} and
     * {@code --token-file}. Without the last, the token is that of {@value #TOKEN_VARIABLE}, unless that is blank.
     *
     * @param flags returns the value of a flag, given its name with the dashes
     * @param environment returns the value of an environment variable
     * @throws IllegalArgumentException if a file or the token is unusable, or a certificate comes without its key
     */
    public static ClientCredentials fromFlags(
            Function<String, Optional<String>> flags, Function<String, Optional<String>> environment) {
        var certificate = flags.apply("--tls-cert").map(Path::of);
        var key = flags.apply("--tls-key").map(Path::of);
        if (certificate.isPresent() != key.isPresent()) {
            throw new IllegalArgumentException("--tls-cert and --tls-key must be given together");
        }
        var credentials =
                flags.apply("--tls-ca").map(Path::of).map(NONE::trusting).orElse(NONE);
        if (certificate.isPresent()) {
            credentials = credentials.withCertificate(certificate.get(), key.orElseThrow());
        }
        var tokenFile = flags.apply("--token-file").map(Path::of);
        if (tokenFile.isPresent()) {
            return credentials.withTokenFile(tokenFile.get());
        }
        var variable = environment.apply(TOKEN_VARIABLE).orElse("");
        return variable.isBlank() ? credentials : credentials.withToken(checked(variable, TOKEN_VARIABLE));
    }

    /** Returns credentials that use TLS, and accept servers certified by an authority in this PEM file. */
    public ClientCredentials trusting(Path authorities) {
        return withTls(Optional.of(authorities), keyFiles);
    }

    /**
     * Returns credentials that use TLS and present this certificate. Unless {@link #trusting} names others, servers are
     * checked against the JDK's default authorities.
     */
    public ClientCredentials withCertificate(Path certificate, Path key) {
        return withTls(authorities, Optional.of(new KeyFiles(certificate, key)));
    }

    private ClientCredentials withTls(Optional<Path> trusted, Optional<KeyFiles> own) {
        var files = new ArrayList<Path>();
        trusted.ifPresent(files::add);
        own.ifPresent(pair -> files.addAll(List.of(pair.certificate(), pair.key())));
        var current = new Reloading<>(
                files,
                () -> ReloadingContext.fixed(
                        own.map(pair -> Identity.read(pair.certificate(), pair.key())
                                        .keyManagers())
                                .orElse(null),
                        trusted.map(file -> new Authorities(Pem.certificates(file)).trustManagers())
                                .orElse(null)));
        return new ClientCredentials(trusted, own, Optional.of(new ReloadingContext(current::get)), token);
    }

    /**
     * Returns credentials that present this bearer token.
     *
     * @throws IllegalArgumentException if no server could accept the token, for example because it is too short
     */
    public ClientCredentials withToken(String token) {
        var valid = checked(token, "the token");
        return new ClientCredentials(authorities, keyFiles, context, Optional.of(() -> valid));
    }

    /** Returns credentials that present the bearer token that is the only content of this file. */
    public ClientCredentials withTokenFile(Path file) {
        var current = new Reloading<>(List.of(file), () -> checked(TextFile.read(file), "the content of " + file));
        return new ClientCredentials(authorities, keyFiles, context, Optional.of(current::get));
    }

    private static String checked(String text, String source) {
        var token = text.strip();
        var defect = Tokens.defect(token);
        if (defect.isPresent()) {
            throw new IllegalArgumentException(source + " is unusable: " + defect.get());
        }
        return token;
    }

    /** Returns the current token, if there is one. */
    public Optional<String> token() {
        return token.map(Supplier::get);
    }

    /** Returns the context for TLS 1.3 connections, if these credentials use TLS. It does not check host names. */
    public Optional<SSLContext> sslContext() {
        return context;
    }

    /** Returns an engine that connects to this server and checks its host name, if these credentials use TLS. */
    public Optional<SSLEngine> newEngine(String host, int port) {
        return context.map(tls -> {
            var engine = tls.createSSLEngine(host, port);
            engine.setUseClientMode(true);
            var parameters = engine.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            engine.setSSLParameters(parameters);
            return engine;
        });
    }
}
