package dev.gyre.core.security;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;

/** A certificate chain, leaf first, with the private key of the leaf. */
final class Identity {
    private final List<X509Certificate> chain;
    private final PrivateKey key;

    private Identity(List<X509Certificate> chain, PrivateKey key) {
        this.chain = chain;
        this.key = key;
    }

    /**
     * Reads both files.
     *
     * @throws IllegalArgumentException if one is unusable, they do not match, or the certificate is not valid now
     */
    static Identity read(Path certificateFile, Path keyFile) {
        var chain = Pem.certificates(certificateFile);
        var key = Pem.privateKey(keyFile);
        var leaf = chain.getFirst();
        if (!matches(key, leaf.getPublicKey(), keyFile)) {
            throw new IllegalArgumentException("the key in " + keyFile + " does not belong to the first certificate in "
                    + certificateFile + " (" + leaf.getSubjectX500Principal() + ")");
        }
        try {
            leaf.checkValidity();
        } catch (CertificateException e) {
            throw new IllegalArgumentException(
                    "the certificate in " + certificateFile + " is valid only from "
                            + leaf.getNotBefore().toInstant() + " to "
                            + leaf.getNotAfter().toInstant() + ": renew it, or check the clock",
                    e);
        }
        return new Identity(chain, key);
    }

    private static boolean matches(PrivateKey key, PublicKey certified, Path keyFile) {
        if (key instanceof RSAKey own && certified instanceof RSAKey other) {
            return own.getModulus().equals(other.getModulus());
        }
        if (!key.getAlgorithm().equals(certified.getAlgorithm())) {
            return false;
        }
        try {
            var signature = Signature.getInstance(key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "EdDSA");
            signature.initSign(key);
            signature.update(certified.getEncoded());
            var signed = signature.sign();
            signature.initVerify(certified);
            signature.update(certified.getEncoded());
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException(
                    "the key in " + keyFile + " does not belong to its certificate, or its curve is not one of P-256,"
                            + " P-384, P-521 and Ed25519: " + e.getMessage(),
                    e);
        }
    }

    List<X509Certificate> chain() {
        return chain;
    }

    KeyManager[] keyManagers() {
        try {
            // The store never leaves memory. PKCS#12 would spend a noticeable time on deriving a key to protect it.
            var store = KeyStore.getInstance("JKS");
            var password = new char[0];
            store.load(null, password);
            store.setKeyEntry("key", key, password, chain.toArray(X509Certificate[]::new));
            var factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            factory.init(store, password);
            return factory.getKeyManagers();
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException("the private key cannot be used for TLS: " + e.getMessage(), e);
        }
    }
}
