package dev.gyre.stream.control;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests how a coordinator reacts to a worker whose node announces its shutdown. */
class LeavingWorkerTest extends Coordinating {
    @Test
    void leaderThatHeardTheAnnouncementAsAFollowerReplacesTheWorkerAtOnce() {
        run();
        alive(3);
        step(new ControlInput.Follows());
        observe(1, new Observation.Leaving(1));

        lead();

        assertThat(state.workers()).containsExactly(2, 3);
    }

    @Test
    void jobDoesNotShrinkWhileItsSparesAreLeavingToo() {
        run();
        alive(3);
        proposed.clear();

        observe(3, new Observation.Leaving(1));
        observe(1, new Observation.Leaving(1));

        assertThat(proposed).isEmpty();
    }

    @Test
    void announcementOfAnEarlierIncarnationIsIgnored() {
        run();
        alive(3);
        report(1, new Report.Alive(1, 2));

        observe(1, new Observation.Leaving(1));

        assertThat(state.workers()).containsExactly(1, 2);
    }
}
