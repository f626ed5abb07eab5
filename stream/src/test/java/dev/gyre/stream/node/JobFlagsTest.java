package dev.gyre.stream.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.raft.core.Membership;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JobFlagsTest {
    @Test
    void flagsOverrideVariablesAndOtherArgumentsAreIgnored() {
        var flags = JobFlags.in(
                List.of("--workers", "9", "--job-version", "v2", "input", "--drain-timeout=30"),
                Map.of("GYRE_JOB_VERSION", "v1", "GYRE_WORKERS", "4", "GYRE_FOUNDERS", "b, a", "GYRE_JOIN", "false"));

        assertThat(flags)
                .isEqualTo(new JobFlags(
                        false, List.of("a", "b"), Optional.of(4), Optional.of("v2"), Duration.ofSeconds(30)));
    }

    @Test
    void onlyFoundersHaveInitialMembers() {
        var peers = List.of("a", "b", "c");
        var flags = JobFlags.in(List.of("--founders", "a,b"), Map.of());

        assertThat(flags.initialMembers("a", peers, 1))
                .isEqualTo(new Membership(List.of("a"), List.of(), List.of("b")));
        assertThat(flags.initialMembers("c", peers, 1)).isEqualTo(Membership.NONE);
        assertThat(JobFlags.in(List.of("--join"), Map.of()).initialMembers("a", peers, 5))
                .isEqualTo(Membership.NONE);
    }

    @Test
    void malformedValueIsRefused() {
        assertThatThrownBy(() -> JobFlags.in(List.of(), Map.of("GYRE_WORKERS", "0")))
                .hasMessageContaining("--job-workers");
    }
}
