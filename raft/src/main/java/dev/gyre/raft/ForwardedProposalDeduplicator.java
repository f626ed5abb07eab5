package dev.gyre.raft;

import dev.gyre.raft.wire.Proposal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What other nodes have handed to this one as the leader of a term.
 *
 * <p><b>At most once.</b> A message may come twice, and the copy late. A copy is taken only while this node leads the very term that the sender meant, and
 * in that term each number once. That a proposal has failed is only said where no copy of it can have been taken: it was new, and the log refused it;
 * this node never led that term, and never will; or it led it once, and the proposal did not come before that was over.
 */
final class ForwardedProposalDeduplicator<E> {
    /** Who sent it, in one life of that node: tickets go up by one within it. */
    private record Sender(String node, long life) {}

    private final Map<Sender, SequenceDedupWindow> seen = new LinkedHashMap<>();
    /** The latest term that this node may have led: in an earlier life all that it has seen. */
    private long ledTerm;

    /** Whether it led that term in this life, and so knows all that came. */
    private boolean hasLed;

    /** @param storedTerm that this node starts from */
    ForwardedProposalDeduplicator(long storedTerm) {
        ledTerm = storedTerm;
    }

    /** This node leads a new term. */
    void lead(long term) {
        ledTerm = term;
        hasLed = true;
        seen.clear();
    }

    /** Whether nothing that was sent to the leader of a term can have been taken here, nor will be. */
    boolean neverLed(long term, long currentTerm) {
        return term > ledTerm && term < currentTerm;
    }

    /** Whether this node knows all that came to it as the leader of a term, which nobody leads twice. */
    boolean hasLed(long term) {
        return hasLed && term == ledTerm;
    }

    /** Those of the proposals that have not come before. */
    List<Proposal<E>> fresh(String from, long life, List<Proposal<E>> proposals) {
        var window = seen.computeIfAbsent(new Sender(from, life), sender -> new SequenceDedupWindow());
        return proposals.stream()
                .filter(proposal -> window.isNew(proposal.ticket()))
                .toList();
    }
}
