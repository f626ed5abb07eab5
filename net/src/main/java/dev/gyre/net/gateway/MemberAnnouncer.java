package dev.gyre.net.gateway;

import dev.gyre.core.codec.IncomingMessage;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Sends the addresses of the members to the clients that have asked for them, at once and after each change. For the
 * node's thread.
 */
public final class MemberAnnouncer {
    private final ClientGateway gateway;
    private final Supplier<Map<String, String>> members;

    /** The subscribers by the number of their connection. Closed ones are removed when the next one subscribes. */
    private final Map<Long, ClientId> subscribers = new HashMap<>();

    private Map<String, String> announced = Map.of();

    /** Creates an announcer that gets the addresses by node id from {@code members}, the most important first. */
    public MemberAnnouncer(ClientGateway gateway, Supplier<Map<String, String>> members) {
        this.gateway = gateway;
        this.members = members;
    }

    /** Answers a message if it is the {@link HostRequest#MEMBERS} of an admitted client, and returns whether it was. */
    public boolean answerIfSubscription(IncomingMessage message) {
        if (!(message instanceof ClientMessage request)
                || !HostRequest.MEMBERS.is(message.type())
                || !request.isAdmitted()) {
            return false;
        }
        var client = ClientId.parse(message.src()).orElseThrow();
        subscribers.values().removeIf(other -> gateway.queueOf(other) == null);
        update();
        subscribers.put(client.connection(), client);
        send(client, message.msgId());
        return true;
    }

    /** Sends the addresses to all subscribers, if they differ from those that were sent last. */
    public void announceChanges() {
        if (!subscribers.isEmpty()) {
            update();
        }
    }

    private void update() {
        var current = members.get();
        if (!current.equals(announced)) {
            announced = current;
            subscribers.values().forEach(client -> send(client, OptionalLong.empty()));
        }
    }

    private void send(ClientId client, OptionalLong inReplyTo) {
        var queue = gateway.queueOf(client);
        if (queue != null) {
            var line = HostRequest.MEMBERS.confirmation(gateway.nodeId(), client.name(), inReplyTo, body -> {
                var addresses = body.putObject(ClientProtocol.MEMBERS_FIELD);
                announced.entrySet().stream()
                        .limit(ClientProtocol.MAX_MEMBERS)
                        .forEach(member -> addresses.put(member.getKey(), member.getValue()));
            });
            queue.append(line, inReplyTo.isPresent());
            queue.flush();
        }
    }
}
