package dev.gyre.stream.worker;

import java.util.List;

/**
 * What anybody may ask about the nodes of a job, as ordinary messages: any node of the job answers, and hands on what another has to do. Each may be repeated: what is done already is answered alike.
 * An error with a {@linkplain dev.gyre.core.ErrorCode#definite() definite} code means that nothing was changed.
 */
public sealed interface MembershipAdminMessage {
    /**
     * Forget a node: it decides nothing any more, keeps nothing, and is given no work. A spare node votes in its place, if there is one. For a node that does not come back.
     *
     * @param node its id
     */
    record RemoveNode(String node) implements MembershipAdminMessage {}

    /** Take a node in that is no member: it is sent all that it needs, and votes if fewer do than at first. */
    record AddNode(String node) implements MembershipAdminMessage {}

    /** Forget a node, and take it in anew: whatever it had promised before is void. */
    record ReplaceNode(String node) implements MembershipAdminMessage {}

    /** It is done. */
    record NodesOk() implements MembershipAdminMessage {}

    /** Who takes part? */
    record ListNodes() implements MembershipAdminMessage {}

    /**
     * Who takes part, as far as this node knows.
     *
     * @param groups those of the nodes' Raft groups that this node takes part in
     */
    record NodeList(List<GroupMembers> groups) implements MembershipAdminMessage {}

    /**
     * The members of a Raft group.
     *
     * @param group its name: {@code job} decides, {@code snapshots} keeps them
     * @param voters whose majority has to be there
     * @param spares who has all that the others have, and takes the place of a voter that is removed
     */
    record GroupMembers(String group, List<String> voters, List<String> spares) {}

    /**
     * For who leads a group: take a step there. Nodes send it to each other.
     *
     * @param isRemoval whether the node is to leave; else it is to come
     */
    record ChangeGroup(String group, String node, boolean isRemoval) implements MembershipAdminMessage {}
}
