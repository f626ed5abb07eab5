package dev.gyre.core.security;

import java.security.GeneralSecurityException;
import java.security.KeyManagementException;
import java.security.SecureRandom;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * An {@link SSLContext} that creates each engine from the current certificates, for TLS 1.3 only. Replacing the whole
 * context, rather than its key and trust managers, also discards the sessions that could be resumed under the old ones.
 */
final class ReloadingContext extends SSLContext {
    private static final String PROTOCOL = "TLSv1.3";

    ReloadingContext(Supplier<SSLContext> current) {
        super(new Delegate(current), current.get().getProvider(), PROTOCOL);
    }

    /** Returns a context with fixed certificates. Without trust managers it trusts the JDK's default authorities. */
    static SSLContext fixed(KeyManager @Nullable [] keys, TrustManager @Nullable [] trust) {
        try {
            var context = SSLContext.getInstance(PROTOCOL);
            context.init(keys, trust, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("TLS cannot be set up: " + e.getMessage(), e);
        }
    }

    private static final class Delegate extends SSLContextSpi {
        private final Supplier<SSLContext> current;

        Delegate(Supplier<SSLContext> current) {
            this.current = current;
        }

        @Override
        protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random)
                throws KeyManagementException {
            throw new KeyManagementException("this context is initialized from its files");
        }

        @Override
        protected SSLEngine engineCreateSSLEngine() {
            return restricted(current.get().createSSLEngine());
        }

        @Override
        protected SSLEngine engineCreateSSLEngine(String host, int port) {
            return restricted(current.get().createSSLEngine(host, port));
        }

        private static SSLEngine restricted(SSLEngine engine) {
            engine.setEnabledProtocols(new String[] {PROTOCOL});
            return engine;
        }

        @Override
        protected SSLParameters engineGetDefaultSSLParameters() {
            var parameters = current.get().getDefaultSSLParameters();
            parameters.setProtocols(new String[] {PROTOCOL});
            return parameters;
        }

        @Override
        protected SSLParameters engineGetSupportedSSLParameters() {
            return current.get().getSupportedSSLParameters();
        }

        @Override
        protected SSLSocketFactory engineGetSocketFactory() {
            return current.get().getSocketFactory();
        }

        @Override
        protected SSLServerSocketFactory engineGetServerSocketFactory() {
            return current.get().getServerSocketFactory();
        }

        @Override
        protected SSLSessionContext engineGetServerSessionContext() {
            return current.get().getServerSessionContext();
        }

        @Override
        protected SSLSessionContext engineGetClientSessionContext() {
            return current.get().getClientSessionContext();
        }
    }
}
