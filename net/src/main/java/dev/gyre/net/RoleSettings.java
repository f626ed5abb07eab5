package dev.gyre.net;

import dev.gyre.core.ServiceFactory;
import dev.gyre.core.config.Configuration;
import dev.gyre.core.config.Setting;
import dev.gyre.core.config.SettingValues;
import dev.gyre.core.host.Application;
import dev.gyre.core.host.ServiceRole;
import dev.gyre.core.security.ClientCredentials;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The settings of one node of an {@link Application}. Of the listed nodes, those of its role are its peers, and those that it calls are remote. */
final class RoleSettings {
    private static final Address FIRST_LOCAL = new Address("127.0.0.1", 7000);

    private final SettingsParser parser;
    private final ServiceRole<?, ?> role;
    private final NetSettings settings;
    private final NetOptions options;

    /** @param offset the number that is added to the ports for HTTP and probes */
    private RoleSettings(Application application, List<String> flags, int offset) {
        var config = Configuration.of(Configuration.Kind.SERVER, flags);
        config.check();
        parser = new SettingsParser(config);
        var id = config.get(Setting.NODE).orElseThrow().value();
        role = application.roleOf(id);
        if (config.get(Setting.PEERS).isEmpty()) {
            throw new IllegalArgumentException("--peers is missing: list the addresses of " + application.nodeIds());
        }
        var given = parser.settings();
        var missing = application.roles().stream()
                .filter(other -> role.callees().contains(other.name()))
                .flatMap(other -> other.nodeIds().stream())
                .filter(callee -> !given.peers().containsKey(callee))
                .toList();
        if (!missing.isEmpty()) {
            throw new IllegalArgumentException(
                    "--peers lacks " + missing + ", which " + given.nodeId() + " calls: list the nodes of all roles");
        }
        var credentials = ClientCredentials.fromFlags(
                flag -> given.tls()
                        .filter(tls -> flag.equals(Setting.TLS_CA.flag()))
                        .map(tls -> tls.authorities().toString()),
                variable -> Optional.ofNullable(System.getenv(variable)));
        var peers = new TreeMap<String, Address>();
        var withRemotes = parser.options().withUndeclared(undeclared(application, given));
        for (var node : given.peers().entrySet()) {
            var name = application.roleOf(node.getKey()).name();
            if (name.equals(role.name())) {
                peers.put(node.getKey(), node.getValue());
            } else if (role.callees().contains(name)) {
                withRemotes = withRemotes.withRemotes(node.getKey() + "=" + node.getValue(), credentials);
            }
        }
        requireWholeRole(given.nodeId(), peers.size() + (peers.containsKey(given.nodeId()) ? 0 : 1));
        var ofRole = given.withPeers(peers);
        settings = ofRole.http().map(at -> ofRole.httpAt(shifted(at, offset))).orElse(ofRole);
        var own = withRemotes;
        options = own.probes().map(at -> own.withProbes(shifted(at, offset))).orElse(own);
    }

    /** Returns the nodes of the other roles that this one does not call, whether the description or {@code --peers} names them. */
    private Set<String> undeclared(Application application, NetSettings given) {
        return Stream.concat(application.nodeIds().stream(), given.peers().keySet().stream())
                .filter(id -> {
                    var name = application.roleOf(id).name();
                    return !name.equals(role.name()) && !role.callees().contains(name);
                })
                .collect(Collectors.toSet());
    }

    /** A node that knew too few of its peers could found a group of its own. */
    private void requireWholeRole(String id, int known) {
        if (known < role.nodeIds().size()) {
            throw new IllegalArgumentException("--peers lists too few nodes of the role of " + id + ", which has "
                    + role.nodeIds() + ": list the nodes of all roles");
        }
    }

    /** Returns the settings of the node that the flags name. */
    static RoleSettings ofOne(Application application, List<String> flags) {
        return new RoleSettings(application, flags, 0);
    }

    /** Returns the settings of all nodes, for one process. */
    static List<RoleSettings> ofAll(Application application, List<String> flags) {
        var config = Configuration.of(Configuration.Kind.SERVER, flags);
        for (var ofOneNode : List.of(Setting.LISTEN, Setting.ADVERTISE, Setting.TLS_CERT)) {
            config.get(ofOneNode).ifPresent(given -> {
                throw new IllegalArgumentException(given.origin() + " is for one node, so it does not go with all");
            });
        }
        var ids = application.nodeIds();
        var shared = new ArrayList<>(flags);
        if (config.get(Setting.PEERS).isEmpty()) {
            shared.addFirst(IntStream.range(0, ids.size())
                    .mapToObj(i -> ids.get(i) + "=" + shifted(FIRST_LOCAL, i))
                    .collect(Collectors.joining(",", Setting.PEERS.flag() + "=", "")));
        }
        var all = new ArrayList<RoleSettings>();
        for (var id : ids) {
            var own = new ArrayList<>(shared);
            own.addFirst(Setting.NODE.flag() + "=" + id);
            all.add(new RoleSettings(application, own, all.size()));
        }
        return all;
    }

    private static String shifted(Address first, int offset) {
        return new Address(first.host(), first.port() == 0 ? 0 : first.port() + offset).toString();
    }

    ServiceRole<?, ?> role() {
        return role;
    }

    NetSettings settings() {
        return settings;
    }

    NetOptions options() {
        return options;
    }

    /** Returns a factory whose service finds the settings. All roles may share {@code --cluster-state}, so one without a group does not warn of it. */
    <M, S> ServiceFactory<M, S> configuring(ServiceFactory<M, S> factory) {
        return parser.configuring(node -> {
            SettingValues.of(node).markRead(Setting.CLUSTER_STATE);
            return factory.create(node);
        });
    }
}
