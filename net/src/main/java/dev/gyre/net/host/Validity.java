package dev.gyre.net.host;

import dev.gyre.core.NodeProblem;
import dev.gyre.core.Problem;
import dev.gyre.core.health.Finding;
import dev.gyre.core.health.Severity;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** The period in which a node's certificate is valid. */
record Validity(Instant start, Instant end) {
    /** The longest notice of an expiry. */
    private static final Duration MAX_NOTICE = Duration.ofDays(14);

    /** Automatic issuers renew when a third or a half of the period remains, so this share is a sign of trouble. */
    private static final int PERIODS_PER_NOTICE = 5;

    /** Returns a finding if the certificate is not valid at the given time, or soon will not be. */
    Optional<Finding> findingAt(Instant now, String node) {
        var certificate = "the certificate of " + node;
        var advice = ". Replace its files, which the node reloads without a restart";
        if (now.isBefore(start)) {
            return finding(
                    Severity.NOT_READY,
                    NodeProblem.CERTIFICATE_NOT_YET_VALID.problem(
                            certificate + " is not valid before " + start + ". Check the clock"));
        }
        if (now.isAfter(end)) {
            return finding(
                    Severity.NOT_READY,
                    NodeProblem.CERTIFICATE_EXPIRED.problem(
                            certificate + " expired at " + end + ", so new connections fail" + advice));
        }
        var notice =
                Collections.min(List.of(MAX_NOTICE, Duration.between(start, end).dividedBy(PERIODS_PER_NOTICE)));
        return now.plus(notice).isAfter(end)
                ? finding(
                        Severity.WARNING,
                        NodeProblem.CERTIFICATE_EXPIRING.problem(certificate + " expires at " + end + advice))
                : Optional.empty();
    }

    private static Optional<Finding> finding(Severity severity, Problem problem) {
        return Optional.of(new Finding("certificate", severity, problem));
    }
}
