package dev.gyre.examples.kv;

import dev.gyre.core.Outcome;
import dev.gyre.core.RpcError;
import dev.gyre.core.host.Node;
import dev.gyre.core.json.JsonRecords;
import dev.gyre.net.NetClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/** The command line: a node of the store, and a client of it. */
public final class Kv {
    /** Where the nodes are if nothing else is said: three on this machine. */
    private static final String LAPTOP = "n0=localhost:7000,n1=localhost:7001,n2=localhost:7002";

    private static final Duration PATIENCE = Duration.ofSeconds(10);
    /** Enough that syncs of the disks are shared. */
    private static final int PUTS_AT_ONCE = 256;

    private static final int EXIT_FAILED = 1;
    private static final int EXIT_MISUSE = 2;

    private static final String HELP = """
            kv start --node n0 [--listen HOST:PORT --peers n1=HOST:PORT,… --data-dir FOLDER] [--join]
            kv get KEY | put KEY VALUE | cas KEY EXPECTED VALUE | delete KEY
            kv status | add-node ID | remove-node ID | transfer ID
            kv backup FILE | recover FILE
            Clients take --at HOST:PORT,… with the addresses of nodes, and --tls-ca FILE if these have certificates.
            Without addresses three nodes are on this machine:
            """ + LAPTOP;

    private final List<String> words;
    private final String nodes;
    private final Optional<Path> authorities;

    private Kv(List<String> arguments) {
        words = new ArrayList<>(arguments);
        nodes = take("--at").orElse(LAPTOP.replaceAll("n\\d=", ""));
        authorities = take("--tls-ca").map(Path::of);
    }

    /** Runs a command. */
    public static void main(String[] args) {
        if (args.length > 0 && args[0].equals("start")) {
            Node.run(KvMsg.class, KvNode::new, withPlaces(List.of(args).subList(1, args.length)));
        } else {
            System.exit(new Kv(List.of(args)).run());
        }
    }

    /** Takes a flag out of the words; returns its value, if it is there. */
    private Optional<String> take(String flag) {
        int at = words.indexOf(flag);
        if (at < 0 || at + 1 == words.size()) {
            return Optional.empty();
        }
        words.remove(at);
        return Optional.of(words.remove(at));
    }

    /** The arguments of a node. One that is told nothing of others and of its own place is one of three on this machine. */
    private static String[] withPlaces(List<String> given) {
        var all = new ArrayList<>(given);
        int id = all.indexOf("--node") + 1;
        if (id > 0
                && id < all.size()
                && Stream.of("--listen", "--peers", "--config").noneMatch(flag -> isGiven(flag, all))) {
            var place = Arrays.stream(LAPTOP.split(",", -1))
                    .filter(peer -> peer.startsWith(all.get(id) + "="))
                    .map(peer -> peer.substring(peer.indexOf('=') + 1))
                    .findFirst()
                    .orElse("localhost:0");
            all.addAll(List.of("--listen", place, "--peers", LAPTOP));
        }
        if (!isGiven(Node.DATA_DIR, all) && !isGiven("--config", all)) {
            all.addAll(List.of(Node.DATA_DIR, "kv-data"));
        }
        return all.toArray(String[]::new);
    }

    /** Whether a flag is there, or the variable that stands for it. */
    private static boolean isGiven(String flag, List<String> all) {
        var variable = "GYRE_" + flag.substring(2).replace('-', '_').toUpperCase(Locale.ROOT);
        return all.contains(flag) || System.getenv(variable) != null;
    }

    private int run() {
        var command = words.isEmpty() ? "" : words.getFirst() + "/" + (words.size() - 1);
        return switch (command) {
            case "get/1" -> ask(new KvMsg.Get(words.get(1)));
            case "put/2" -> call(new KvMsg.Put(words.get(1), words.get(2)), KvMsg.class);
            case "cas/3" -> call(new KvMsg.Cas(words.get(1), Optional.of(words.get(2)), words.get(3)), KvMsg.class);
            case "delete/1" -> call(new KvMsg.Delete(words.get(1)), KvMsg.class);
            case "status/0" -> status();
            case "add-node/1" -> call(new Operation.AddNode(words.get(1)), Operation.class);
            case "remove-node/1" -> call(new Operation.RemoveNode(words.get(1)), Operation.class);
            case "transfer/1" -> call(new Operation.Transfer(words.get(1)), Operation.class);
            case "backup/1" -> backUp(Path.of(words.get(1)));
            case "recover/1" -> recover(Path.of(words.get(1)));
            default -> {
                System.err.println(HELP);
                yield EXIT_MISUSE;
            }
        };
    }

    private <M> NetClient<M> client(String at, Class<M> payloads) {
        return authorities.isPresent() ? NetClient.to(at, payloads, authorities.get()) : NetClient.to(at, payloads);
    }

    private int ask(KvMsg request) {
        try (var client = client(nodes, KvMsg.class)) {
            return print(client.ask(request, PATIENCE).join());
        }
    }

    private <M> int call(M request, Class<M> payloads) {
        try (var client = client(nodes, payloads)) {
            return print(client.call(request, PATIENCE).join());
        }
    }

    private static int print(Outcome<?> outcome) {
        switch (outcome) {
            case Outcome.Ok<?>(KvMsg.Value(var value)) -> System.out.println(value);
            case Outcome.Ok<?>(Operation.Changed(var members)) -> System.out.println(String.join(" ", members));
            case Outcome.Ok<?> done -> {}
            case Outcome.Failed<?>(var error) -> {
                return failed(error.text());
            }
            case Outcome.Unknown<?>(var error) -> {
                System.err.println("nobody knows whether it has happened: " + error.text());
                return EXIT_FAILED;
            }
        }
        return 0;
    }

    /** From the first node that can: the parts of a copy are all at one node. */
    private int backUp(Path file) {
        for (var node : nodes.split(",", -1)) {
            try (var client = client(node, Copying.class)) {
                download(client, file);
                return 0;
            } catch (IOException e) {
                return failed(e.toString());
            } catch (RpcError e) {
                System.err.println(node + ": " + e.text());
            }
        }
        return failed("no node has given a copy");
    }

    /** Writes all that the store has at one moment to a file, as JSON, whole or not at all. */
    static void download(NetClient<Copying> node, Path file) throws IOException {
        var folder = file.toAbsolutePath().getParent();
        var unfinished = Files.createTempFile(folder, file.getFileName() + ".", ".part"); // for its owner alone
        try (var to = Files.newOutputStream(unfinished)) {
            var next = new Copying.Copy(0, 0);
            Copying.CopyOk part;
            do {
                part = (Copying.CopyOk) node.call(next, PATIENCE).join().orThrow();
                to.write(part.bytes());
                next = new Copying.Copy(part.copy(), next.from() + part.bytes().length);
            } while (next.from() < part.size());
        } catch (IOException | RuntimeException e) {
            Files.delete(unfinished);
            throw e;
        }
        Files.move(unfinished, file, StandardCopyOption.REPLACE_EXISTING);
    }

    private int recover(Path file) {
        try (var client = client(nodes, KvMsg.class)) {
            System.out.println(upload(file, client) + " keys");
            return 0;
        } catch (IOException | IllegalArgumentException e) {
            return failed(file + " cannot be read: " + e);
        } catch (CompletionException e) {
            return failed("not all keys are back, and it may be tried again: " + e.getCause());
        }
    }

    /**
     * Sets the keys of a backup, and leaves others as they are. Returns how many they are.
     *
     * @throws IllegalArgumentException when the file is no backup
     */
    static int upload(Path file, NetClient<KvMsg> client) throws IOException {
        var values =
                JsonRecords.of(KvStore.class).decode(Files.readAllBytes(file)).values();
        var open = new ArrayDeque<CompletableFuture<KvMsg>>();
        values.forEach((key, value) -> {
            if (open.size() == PUTS_AT_ONCE) {
                open.remove().join();
            }
            open.add(client.ask(new KvMsg.Put(key, value), PATIENCE).thenApply(Outcome::orThrow));
        });
        open.forEach(CompletableFuture::join);
        return values.size();
    }

    private static int failed(String reason) {
        System.err.println("error: " + reason);
        return EXIT_FAILED;
    }

    private int status() {
        var patience = Duration.ofSeconds(3); // for each: one that is down must not hide the others
        for (var node : nodes.split(",", -1)) {
            try (var client = client(node, Operation.class)) {
                var answer = client.ask(new Operation.Status(), patience).join();
                System.out.println(node + "  " + describe(answer));
            }
        }
        return 0;
    }

    private static String describe(Outcome<Operation> status) {
        return switch (status) {
            case Outcome.Ok(Operation.StatusOk(var node, var role, long term, var leader, var voters, long behind)) ->
                "%s %s in term %d, leader %s, members %s, %d entries behind"
                        .formatted(
                                node,
                                role,
                                term,
                                leader.isEmpty() ? "unknown" : leader,
                                String.join(" ", voters),
                                behind);
            case Outcome.Ok<Operation> other -> "gives an answer to something else";
            case Outcome.Failed(var error) -> error.text();
            case Outcome.Unknown(var error) -> error.text();
        };
    }
}
