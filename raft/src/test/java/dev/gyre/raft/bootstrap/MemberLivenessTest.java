package dev.gyre.raft.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class MemberLivenessTest {
    private final MemberLiveness members = new MemberLiveness("n1", () -> 0, 100);

    /** It never hears from itself, so as the next leader it would name itself in every heartbeat. */
    @Test
    void nodeDoesNotAdoptThatItIsSilentItself() {
        members.adopt("n0", List.of("n1", "n2"));

        assertThat(members.silent()).containsExactly("n2");
    }

    @Test
    void leaderThatNamesItselfIsNotSilent() {
        members.adopt("n0", List.of("n0", "n2"));

        assertThat(members.silent()).containsExactly("n2");
    }
}
