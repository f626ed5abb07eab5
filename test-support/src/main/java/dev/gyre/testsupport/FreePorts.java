package dev.gyre.testsupport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Reserves TCP ports of the loopback address, for servers that must know their port before they listen.
 *
 * <p>A port that the system has chosen may be chosen again as soon as its socket is closed, so these ports are below the
 * ephemeral range. Each is reserved by binding the UDP port with the same number until this process ends, which also keeps
 * the tests of other processes from taking it.
 */
public final class FreePorts {
    private static final int FIRST = 20_000;
    private static final int COUNT = 12_000;

    private static final List<DatagramSocket> reservations = new ArrayList<>();

    private FreePorts() {}

    /** Returns a port on which nothing listens, and which no other call has returned. */
    public static int next() {
        return from(ThreadLocalRandom.current().nextInt(COUNT) + FIRST);
    }

    /** Returns the first port that can be reserved, beginning with {@code start}. */
    static synchronized int from(int start) {
        for (int i = 0; i < COUNT; i++) {
            int port = FIRST + (start - FIRST + i) % COUNT;
            if (reserve(port)) {
                return port;
            }
        }
        throw new IllegalStateException("all ports from " + FIRST + " to " + (FIRST + COUNT - 1) + " are in use");
    }

    private static boolean reserve(int port) {
        try {
            reservations.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
            return true;
        } catch (BindException taken) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
