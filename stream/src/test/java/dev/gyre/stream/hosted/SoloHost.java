package dev.gyre.stream.hosted;

import dev.gyre.stream.stage.RoundMember;
import dev.gyre.stream.time.RoundLeader;

/** A host with one instance of a source stage, which also leads its rounds. Its time passes only when it is told to. */
final class SoloHost {
    private final HostedSourceStage stage;
    private final RoundMember member;
    private final RoundLeader leader;

    SoloHost(HostedSourceStage stage) {
        this.stage = stage;
        member = stage.rounds().orElseThrow();
        leader = new RoundLeader(stage.timeGroup().orElseThrow(), 1);
    }

    /** Does all the reading and all the rounds that are due. */
    void work(long nowNanos) {
        boolean hasMore = true;
        while (hasMore) {
            hasMore = advanceRounds(nowNanos); // first, so that a round can begin before the polls that are overdue
            hasMore |= stage.read(() -> nowNanos);
            hasMore |= advanceRounds(nowNanos);
            stage.flush();
        }
    }

    private boolean advanceRounds(long nowNanos) {
        leader.receive(0, member.report(nowNanos));
        boolean hasChanged = leader.step(nowNanos);
        member.answer(leader.round());
        return hasChanged;
    }

    long wakeAt() {
        return Math.min(stage.wakeAt(), Math.min(member.wakeAt(), leader.wakeAt()));
    }
}
