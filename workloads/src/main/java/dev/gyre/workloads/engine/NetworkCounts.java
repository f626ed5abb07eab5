package dev.gyre.workloads.engine;

import dev.gyre.core.simulation.Letter;
import dev.gyre.core.simulation.SimulatedNetwork;

/** Counts messages in two groups: those to or from a client, and those between servers (nodes and services). */
public final class NetworkCounts {
    private long clientsSent;
    private long clientsReceived;
    private long serversSent;
    private long serversReceived;
    private boolean hasServers = true;

    /**
     * The counts of one group of messages.
     *
     * @param sent the number of messages sent
     * @param received the number of deliveries, including duplicates
     */
    public record Tally(long sent, long received) {}

    /** Notes that server messages bypass the counted network. */
    void leaveOutServers() {
        hasServers = false;
    }

    /** Returns whether messages between servers are counted. */
    public boolean hasServers() {
        return hasServers;
    }

    /** Counts a message that was sent. */
    public void sent(Letter letter) {
        boolean client = isClients(letter);
        clientsSent += client ? 1 : 0;
        serversSent += client ? 0 : 1;
    }

    /** Counts a message that arrived. */
    public void received(Letter letter) {
        boolean client = isClients(letter);
        clientsReceived += client ? 1 : 0;
        serversReceived += client ? 0 : 1;
    }

    private static boolean isClients(Letter letter) {
        return SimulatedNetwork.isClient(letter.src()) || SimulatedNetwork.isClient(letter.dest());
    }

    /** Returns the counts of messages to or from clients. */
    public Tally clients() {
        return new Tally(clientsSent, clientsReceived);
    }

    /** Returns the counts of messages between nodes and services. */
    public Tally servers() {
        return new Tally(serversSent, serversReceived);
    }

    /** Returns the counts of all messages. */
    public Tally all() {
        return new Tally(clientsSent + serversSent, clientsReceived + serversReceived);
    }
}
