package dev.gyre.raft;

import dev.gyre.testsupport.Checkout;
import dev.gyre.testsupport.Mutation;

/**
 * A bug to plant by replacing {@code code}, which must occur exactly once in {@code file}, with {@code bug}.
 *
 * @param file the path under {@code dev/gyre/raft}, without the extension
 */
public record Mutant(String name, String file, String code, String bug) {
    Mutation mutation() {
        return new Mutation(
                name, Checkout.root().resolve("raft/src/main/java/dev/gyre/raft/" + file + ".java"), code, bug);
    }

    @Override
    public String toString() {
        return name;
    }
}
