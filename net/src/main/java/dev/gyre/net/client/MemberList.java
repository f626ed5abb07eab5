package dev.gyre.net.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gyre.net.Address;
import dev.gyre.net.channel.Addresses;
import dev.gyre.net.gateway.ClientProtocol;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/**
 * The members of the cluster as one node knows them.
 *
 * @param includesSender whether that node considers itself a member
 */
record MemberList(List<Member> members, boolean includesSender) {
    /** A node and the address that it advertises. */
    record Member(String id, Address address) {}

    /** Parses an announcement. It skips addresses that are malformed, wildcards, or the loopback of another machine. */
    static MemberList parse(JsonNode message, InetAddress sender) {
        var addresses = message.path("body").path(ClientProtocol.MEMBERS_FIELD);
        var members = addresses.properties().stream()
                .flatMap(entry -> parse(entry.getKey(), entry.getValue().asText()).stream())
                .filter(member -> Addresses.isConnectable(member.address()))
                .filter(member -> sender.isLoopbackAddress() || !Addresses.isLoopback(member.address()))
                .limit(ClientProtocol.MAX_MEMBERS)
                .toList();
        return new MemberList(members, addresses.has(message.path("src").asText()));
    }

    private static Optional<Member> parse(String id, String address) {
        try {
            return Optional.of(new Member(id, Address.parse(address)));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
