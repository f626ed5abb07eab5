package com.example.inspected;

import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Service;
import java.io.File;
import java.time.Instant;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/** A service that breaks each rule. A comment gives the code of each expected warning. */
public final class Careless implements Service<Careless.Ping, String> {
    private static final UUID PROCESS = UUID.randomUUID(); // unseeded-random

    private final NodeContext<Ping, String> node;
    private final Store store = new FileStore();
    private final LongSupplier clock = System::nanoTime; // real-clock

    public record Ping() {}

    interface Store {
        boolean exists();

        long size();
    }

    static final class FileStore implements Store {
        @Override
        public boolean exists() {
            return new File("data").exists(); // direct-io
        }

        @Override
        public long size() {
            return new File("data").length();
        }
    }

    static final class Work implements Callable<Instant> {
        @Override
        public Instant call() {
            return Instant.now();
        }
    }

    public Careless(NodeContext<Ping, String> node) {
        this.node = node;
    }

    @Override
    public void step(Event<Ping, String> event, Network<Ping> network) {
        assert store.exists();
        switch (new Random(clock.getAsLong()).nextInt()) {
            case 1 -> node.background(() -> store.size() + 1).whenDone(outcome -> rest());
            case 2 -> node.background(new Work()).whenDone(outcome -> rest());
            case 3 -> new Thread(() -> {}, PROCESS.toString()).start(); // own-thread
            default -> {}
        }
    }

    private static void rest() {
        LockSupport.parkNanos(1000); // blocking-call
    }

    public static Service<Ping, String> lambda() {
        return (event, network) -> rest();
    }

    public static void main(String[] arguments) {
        System.out.println(Instant.now());
    }
}
