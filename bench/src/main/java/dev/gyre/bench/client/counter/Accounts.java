package dev.gyre.bench.client.counter;

import dev.gyre.bench.raft.AppliedDigest;
import dev.gyre.core.collect.FreezableMap;
import dev.gyre.replica.Context;
import dev.gyre.replica.Machine;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** The commands and the logic of the machines that keep a map of records. */
interface Accounts extends Machine<Accounts.Command, Accounts.Reply>, Digestible {
    /** A value of the map. With its key, it has about 117 bytes as JSON. */
    record Account(String owner, String email, long balance, long version) implements Reply {
        static Account of(int number, long version) {
            return new Account(
                    "Customer " + number, "user" + number + "@example.com", (number + version) % 100_000, version);
        }
    }

    sealed interface Command {}

    /** Creates the missing accounts in a range of numbers, at version 0. */
    record Fill(int from, int to) implements Command {}

    /** Replaces an account. The note is not stored, and gives the command about the size of any other write. */
    record Put(String key, Account account, String note) implements Command {}

    record Get(String key) implements Command {}

    sealed interface Reply {}

    record Done() implements Reply {}

    /** The machine with the map that the manual recommends. */
    final class InFreezableMap implements Accounts {
        private final FreezableMap<String, Account> accounts = new FreezableMap<>();

        @Override
        public Map<String, Account> map() {
            return accounts;
        }
    }

    /** The machine with a map of the JDK. */
    final class InHashMap implements Accounts {
        private final Map<String, Account> accounts = new HashMap<>();

        @Override
        public Map<String, Account> map() {
            return accounts;
        }
    }

    static String key(int number) {
        return "account-" + number;
    }

    /** Returns an entry's term in the checksum, which is a sum so that it does not depend on the order. */
    static long checksum(String key, Account account) {
        return (key.hashCode() | 1L) * account.hashCode();
    }

    Map<String, Account> map();

    @Override
    default boolean isQuery(Command command) {
        return command instanceof Get;
    }

    @Override
    default Reply apply(Command command, Context<Command, Reply> context) {
        switch (command) {
            case Get(var key) -> {
                return Objects.requireNonNull(map().get(key), key);
            }
            case Put put -> map().put(put.key(), put.account());
            case Fill(int from, int to) -> {
                for (int number = from; number < to; number++) {
                    map().putIfAbsent(key(number), Account.of(number, 0));
                }
            }
        }
        return new Done();
    }

    @Override
    default AppliedDigest applied() {
        long sum = 0;
        for (var entry : map().entrySet()) {
            sum += checksum(entry.getKey(), entry.getValue());
        }
        return new AppliedDigest(map().size(), sum);
    }
}
