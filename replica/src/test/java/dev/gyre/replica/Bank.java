package dev.gyre.replica;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Requires;
import dev.gyre.core.Role;
import dev.gyre.core.RpcError;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;

/** A machine that uses every part of its context. */
final class Bank implements Machine<Bank.Command, Bank.Reply> {
    static final ErrorCode OVERDRAWN = new ErrorCode(1500);

    sealed interface Command {}

    record Deposit(String account, BigDecimal amount) implements Command {}

    record Withdraw(String account, BigDecimal amount) implements Command {}

    record DepositLater(String account, BigDecimal amount, Duration delay) implements Command {}

    record GetBalance(String account) implements Command {}

    record Draw() implements Command {}

    @Requires(Role.MEMBER)
    record Interest(String account, BigDecimal amount) implements Command {}

    sealed interface Reply {}

    record Balance(BigDecimal amount) implements Reply {}

    record Drawn(long number) implements Reply {}

    private final SortedMap<String, BigDecimal> balances = new TreeMap<>();
    private long lastDrawn;

    static Deposit deposit(String account, long amount) {
        return new Deposit(account, BigDecimal.valueOf(amount));
    }

    static Balance balanceOf(long amount) {
        return new Balance(BigDecimal.valueOf(amount));
    }

    BigDecimal balance(String account) {
        return balances.getOrDefault(account, BigDecimal.ZERO);
    }

    long lastDrawn() {
        return lastDrawn;
    }

    @Override
    public boolean isQuery(Command command) {
        return command instanceof GetBalance;
    }

    @Override
    public Reply apply(Command command, Context<Command, Reply> context) {
        return switch (command) {
            case Deposit(var account, var amount) -> add(account, amount, context);
            case Interest(var account, var amount) -> add(account, amount, context);
            case Withdraw(var account, var amount) -> {
                if (balance(account).compareTo(amount) < 0) {
                    throw new RpcError(OVERDRAWN, account + " has only " + balance(account));
                }
                yield add(account, amount.negate(), context);
            }
            case DepositLater(var account, var amount, var delay) -> {
                context.schedule(account, delay, new Interest(account, amount));
                yield new Balance(balance(account));
            }
            case GetBalance(var account) -> new Balance(balance(account));
            case Draw() -> {
                lastDrawn = context.random().nextLong();
                yield new Drawn(lastDrawn);
            }
        };
    }

    private Reply add(String account, BigDecimal amount, Context<Command, Reply> context) {
        var balance = new Balance(balances.merge(account, amount, BigDecimal::add));
        context.publish("accounts/" + account, balance);
        return balance;
    }
}
