package dev.gyre.maelstrom.process;

import dev.gyre.core.simulation.SimulatedNetwork;
import java.util.Collection;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/** How the links between servers stand, each in its own direction. For any thread. */
final class LinkFaultStates {
    /** Of a link that lets nothing through. */
    private static final double CUT = Double.POSITIVE_INFINITY;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    /** By how much messages take longer on links that are not as they should be. */
    private volatile SortedMap<String, Double> slowness = Collections.emptySortedMap();

    private boolean isClosed;

    /** Takes over the faults that have struck a network's links between these participants. */
    void follow(SimulatedNetwork network, Collection<String> participants) {
        var next = new TreeMap<String, Double>();
        for (var src : participants) {
            for (var dest : participants) {
                double factor = network.connects(src, dest) ? network.slowness(src, dest) : CUT;
                if (factor != 1) {
                    next.put(link(src, dest), factor);
                }
            }
        }
        replace(next);
    }

    private void replace(SortedMap<String, Double> next) {
        lock.lock();
        try {
            slowness = next;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** By how much messages on a link take longer than usual, if it lets any through. */
    double slowness(String src, String dest) {
        double factor = slowness.getOrDefault(link(src, dest), 1.0);
        return factor == CUT ? 1 : factor;
    }

    /** Waits while a link lets nothing through. */
    void awaitOpen(String src, String dest) throws InterruptedException {
        var link = link(src, dest);
        if (!slowness.containsKey(link)) {
            return;
        }
        lock.lock();
        try {
            while (!isClosed && slowness.getOrDefault(link, 1.0) == CUT) {
                changed.await();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Lets go of all who wait, for good. */
    void close() {
        lock.lock();
        try {
            isClosed = true;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private static String link(String src, String dest) {
        return src + ">" + dest;
    }
}
