package dev.gyre.operator.security;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** The certificate authority of one job. No job trusts the authority of another, so none can pose as its peer. */
public record Authority(Credential credential) {
    private static final Duration OWN_LIFETIME = Duration.ofDays(20 * 365);
    private static final Duration NODE_LIFETIME = Duration.ofDays(365);

    /** Leaves months to notice that the operator is not running. */
    private static final Duration RENEWAL_MARGIN = Duration.ofDays(120);

    /** Lets a machine whose clock is behind accept a new certificate. */
    private static final Duration BACKDATING = Duration.ofHours(1);

    private static final int SERIAL_BITS = 127;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** Creates an authority with a new key. */
    public static Authority create(String name, Instant now) throws GeneralSecurityException, IOException {
        var keys = newKeys();
        var subject = new X500Principal("CN=" + name);
        var certificate = certificate(subject, subject, keys, now, OWN_LIFETIME)
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign));
        return new Authority(Credential.of(sign(certificate, keys.getPrivate()), keys.getPrivate()));
    }

    /** Issues a certificate with a new key, with which a node can both accept and open connections. */
    public Credential issue(List<String> dnsNames, Instant now) throws GeneralSecurityException, IOException {
        var keys = newKeys();
        var issuer = Credential.parse(credential.certificate());
        var names = dnsNames.stream()
                .map(name -> new GeneralName(GeneralName.dNSName, name))
                .toArray(GeneralName[]::new);
        var purposes = new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
        var issuerKey = new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(issuer.getPublicKey());
        var subject = new X500Principal("CN=node");
        var certificate = certificate(issuer.getSubjectX500Principal(), subject, keys, now, NODE_LIFETIME)
                .addExtension(Extension.authorityKeyIdentifier, false, issuerKey)
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
                .addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
        return Credential.of(sign(certificate, credential.privateKey()), keys.getPrivate());
    }

    /** Returns whether a node's certificate is about to expire, or was issued by another authority. */
    public boolean mustRenew(Credential node, Instant now) throws GeneralSecurityException {
        var certificate = Credential.parse(node.certificate());
        return now.plus(RENEWAL_MARGIN).isAfter(certificate.getNotAfter().toInstant()) || !hasSigned(certificate);
    }

    private boolean hasSigned(X509Certificate certificate) throws GeneralSecurityException {
        try {
            certificate.verify(Credential.parse(credential.certificate()).getPublicKey());
            return true;
        } catch (SignatureException mismatch) {
            return false;
        }
    }

    private static KeyPair newKeys() throws GeneralSecurityException {
        var generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"), RANDOM);
        return generator.generateKeyPair();
    }

    private static X509v3CertificateBuilder certificate(
            X500Principal issuer, X500Principal subject, KeyPair keys, Instant now, Duration lifetime)
            throws GeneralSecurityException, IOException {
        var serial = new BigInteger(SERIAL_BITS, RANDOM).add(BigInteger.ONE);
        var from = Date.from(now.minus(BACKDATING));
        var until = Date.from(now.plus(lifetime));
        var keyId = new JcaX509ExtensionUtils().createSubjectKeyIdentifier(keys.getPublic());
        return new JcaX509v3CertificateBuilder(issuer, serial, from, until, subject, keys.getPublic())
                .addExtension(Extension.subjectKeyIdentifier, false, keyId);
    }

    private static byte[] sign(X509v3CertificateBuilder certificate, PrivateKey key)
            throws GeneralSecurityException, IOException {
        try {
            return certificate
                    .build(new JcaContentSignerBuilder("SHA256withECDSA").build(key))
                    .getEncoded();
        } catch (OperatorCreationException e) {
            throw new GeneralSecurityException("cannot sign with the authority's key", e);
        }
    }
}
