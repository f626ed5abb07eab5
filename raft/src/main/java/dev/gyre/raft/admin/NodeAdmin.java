package dev.gyre.raft.admin;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Principal;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.Role;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import dev.gyre.core.codec.PayloadTypes;
import dev.gyre.core.log.LogText;
import dev.gyre.core.loop.DuplicateProtocol;
import dev.gyre.core.loop.Gate;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.group.Promises;
import dev.gyre.raft.membership.NodeChanges;
import dev.gyre.raft.replicated.Admin;
import dev.gyre.raft.replicated.Maintenance;
import dev.gyre.raft.replicated.Replicas;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The administration of a node: it embeds the services of all protocols, and routes requests to the groups. */
public final class NodeAdmin {
    private static final PayloadTypes<Admin> TYPES = PayloadTypes.of(Admin.class);

    private final NodeContext<Admin, Runnable> node;
    private final String mainName;
    private final AdministeredGroup main;
    private final SortedMap<String, AdministeredGroup> further = new TreeMap<>();

    /** Serves the {@link Admin} protocol for the main group. Its signals are the actions of timers. */
    private record MainService(NodeAdmin admin) implements Service<Admin, Runnable> {
        @Override
        public void step(Event<Admin, Runnable> event, Network<Admin> network) {
            switch (event) {
                case Event.Received(var message) ->
                    admin.main
                            .serve(message.payload(), isFromClient(network))
                            .whenDone(reply -> network.reply(message, reply.orThrow()));
                case Event.Signal(var action) -> action.run();
                case Event.EndOfInput() -> {}
            }
        }
    }

    private NodeAdmin(
            NodeContext<Admin, Runnable> node,
            RaftService<?> raft,
            RaftOptions<?> options,
            Supplier<List<Problem>> problems) {
        this.node = node;
        mainName = options.group();
        main = new AdministeredGroup(node, "", raft, problems, further);
    }

    /**
     * Adds the administration to a node that is being constructed.
     *
     * @param raft the node's main group
     * @param problems returns the problems of the service that uses this group
     */
    public static NodeAdmin embed(
            NodeContext<?, ?> node, RaftService<?> raft, RaftOptions<?> options, Supplier<List<Problem>> problems) {
        NodeAdmin admin;
        try {
            admin = node.<Admin, Runnable, MainService>embed(
                            Admin.class, part -> new MainService(new NodeAdmin(part, raft, options, problems)))
                    .admin();
        } catch (DuplicateProtocol e) {
            throw new IllegalArgumentException(
                    "cannot administer the group \"" + options.group() + "\": a node can have only one Replica,"
                            + " ReplicatedNode or GroupAdmin, because each answers the requests of raft-admin. Add"
                            + " further machines to the Replica with addGroup, and embed other groups with"
                            + " RaftService.embed and no GroupAdmin",
                    e);
        }
        node.<GroupRequest, Void, Service<GroupRequest, Void>>embed(GroupRequest.class, part -> admin::step);
        admin.main.useNodeChanges(NodeChanges.in(node, raft.groupsIn(node)), options.group());
        node.<Replicas, Void, ReplicaStatusService>embed(Replicas.class, part -> new ReplicaStatusService(part, raft));
        node.<Maintenance, Void, MaintenanceService>embed(
                Maintenance.class,
                part -> new MaintenanceService(
                        part, raft, raft.internals().options().settings().timing()));
        return admin;
    }

    public AdministeredGroup main() {
        return main;
    }

    /** Makes a further group of the node available under its name. */
    public AdministeredGroup add(RaftService<?> raft, RaftOptions<?> options, Supplier<List<Problem>> problems) {
        var group = new AdministeredGroup(node, options.group(), raft, problems, Collections.emptySortedMap());
        further.put(options.group(), group);
        return group;
    }

    public void remove(String group) {
        further.remove(group);
    }

    /** Only a client's request is forwarded, so that nodes that disagree on the leader do not loop. */
    private static boolean isFromClient(Network<?> network) {
        return !(network.principal().orElse(null) instanceof Principal.Peer);
    }

    private void step(Event<GroupRequest, Void> event, Network<GroupRequest> network) {
        if (event instanceof Event.Received<GroupRequest, Void>(var message)) {
            node.guarded(serve(message.src(), message.payload(), network))
                    .whenDone(reply -> network.reply(message, reply.orThrow()));
        }
    }

    private Promise<? extends GroupRequest> serve(String sender, GroupRequest request, Network<?> network) {
        return switch (request) {
            case GroupRequest.ForGroup(var group, var inner) ->
                group(group, inner, network).serve(inner, isFromClient(network)).map(GroupRequest.ForGroupOk::new);
            case GroupRequest.Report(var group) ->
                Promises.ok(group(group, new Admin.Status(), network).report());
            case GroupRequest.ReadBackup(var group, long id, long offset) ->
                group(group, new Admin.Backup(id, clamp(offset)), network)
                        .state()
                        .readBackup(id, offset);
            case GroupRequest.BeginUpload(var group, long size, var sha256) ->
                group(group, new Admin.RestoreBegin(clamp(size), sha256), network)
                        .state()
                        .beginUpload(size, sha256);
            case GroupRequest.WriteUpload(var group, long id, long offset, var bytes) ->
                group(group, new Admin.RestorePart(id, clamp(offset), bytes), network)
                        .state()
                        .writeUpload(id, offset, bytes);
            case GroupRequest.CheckUpload(var group, long id, long size) ->
                group(group)
                        .state()
                        .checkUpload(id, size)
                        .map(checked -> new GroupRequest.ForGroupOk(new Admin.RestoreCheckOk()));
            case GroupRequest.AskState ask ->
                Promises.ok(group(ask.group(), "raft_ask_state", Role.MEMBER, ask, network)
                        .answer(sender, ask));
            case GroupRequest.ReadSnapshot(var group, long id, long offset) ->
                group(group).state().readSnapshot(id, offset);
            case GroupRequest.AbortRestore abort ->
                group(abort.group(), "raft_abort_restore", Role.ADMIN, abort, network)
                        .abortRestore(abort);
            case GroupRequest.Refuse refuse ->
                group(refuse.group(), "raft_refuse", Role.ADMIN, refuse, network)
                        .refuse(refuse);
            case GroupRequest.ListSessions list ->
                group(list.group(), "raft_list_sessions", Role.ADMIN, list, network)
                        .listSessions();
            case GroupRequest.EndSession end ->
                group(end.group(), "raft_end_session", Role.ADMIN, end, network).endSession(end);
            case GroupRequest.Acknowledge acknowledge ->
                group(acknowledge.group(), "raft_acknowledge", Role.ADMIN, acknowledge, network)
                        .acknowledge(acknowledge);
            default -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "this message is a reply, not a request");
        };
    }

    private static int clamp(long value) {
        return Math.clamp(value, 0, Integer.MAX_VALUE);
    }

    /** Returns a group, if the sender may make a request to it. */
    private AdministeredGroup group(String name, String type, Role role, Object request, Network<?> network) {
        Gate.of(network).require(type, role, () -> request, name.equals(mainName) ? "" : name);
        return group(name);
    }

    /** Returns a group, if the sender may make the equivalent request of the {@link Admin} protocol. */
    private AdministeredGroup group(String name, Admin equivalent, Network<?> network) {
        var type = TYPES.of(equivalent);
        return group(name, type.name(), type.requiredRole().orElseThrow(), equivalent, network);
    }

    private AdministeredGroup group(String name) {
        var group = name.isEmpty() || name.equals(mainName) ? main : further.get(name);
        if (group == null) {
            throw new RpcError(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    RaftProblem.UNKNOWN_GROUP.problem(node.nodeId() + " has no group \"" + LogText.truncate(name)
                            + "\": check the name, or ask another node"));
        }
        return group;
    }
}
