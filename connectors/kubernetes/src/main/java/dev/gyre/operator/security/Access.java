package dev.gyre.operator.security;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * The credentials with which a client calls the nodes of a job.
 *
 * @param authority the certificate of the job's authority, in PEM format
 */
public record Access(String authority, String token) {
    /** Returns a context that trusts only the job's authority. */
    public SSLContext tls() throws GeneralSecurityException, IOException {
        var trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        trusted.setCertificateEntry("authority", Credential.parse(authority));
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        var context = SSLContext.getInstance("TLSv1.3");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    /** Omits the token, so that it cannot end up in a log. */
    @Override
    public String toString() {
        return authority;
    }
}
