package dev.gyre.core.security;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;

/** Extracts the names by which a certificate identifies a node or a client. */
final class CertificateNames {
    // The kinds of subject alternative names (RFC 5280, section 4.2.1.6).
    private static final int EMAIL = 1;
    private static final int DNS = 2;
    private static final int URI = 6;

    private CertificateNames() {}

    /** Returns the ids that the holder may use if it is a node: the DNS names, taken literally. */
    static List<String> nodeIds(X509Certificate certificate) {
        return alternativeNames(certificate, List.of(DNS));
    }

    /** Returns the holder's name as a client: the common name, or else the first URI, email or DNS name. */
    static Optional<String> clientName(X509Certificate certificate) {
        return commonName(certificate)
                .or(() -> alternativeNames(certificate, List.of(URI, EMAIL, DNS)).stream()
                        .findFirst());
    }

    private static Optional<String> commonName(X509Certificate certificate) {
        try {
            var subject = new LdapName(certificate.getSubjectX500Principal().getName());
            return subject.getRdns().reversed().stream()
                    .filter(part -> part.getType().equalsIgnoreCase("CN"))
                    .map(part -> part.getValue().toString())
                    .findFirst();
        } catch (InvalidNameException e) {
            return Optional.empty(); // an unreadable name identifies nobody
        }
    }

    private static List<String> alternativeNames(X509Certificate certificate, List<Integer> kinds) {
        try {
            var names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? List.of()
                    : names.stream()
                            .filter(name -> kinds.contains((Integer) name.get(0)))
                            .map(name -> name.get(1).toString())
                            .toList();
        } catch (CertificateParsingException e) {
            return List.of(); // unreadable names identify nobody
        }
    }
}
