package dev.gyre.stream;

import static dev.gyre.testsupport.MutantLoader.locationOf;

import dev.gyre.core.NodeContext;
import dev.gyre.testsupport.Checkout;
import dev.gyre.testsupport.MutantLoader;
import dev.gyre.testsupport.Mutation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A compiler of the mutants of one package, which knows where its sources and classes are. */
final class MutantCompiler {
    private final String prefix;
    private final Path sources;
    private final List<Path> classPath;

    private MutantCompiler(String module, String prefix, List<Path> classPath) {
        this.prefix = prefix;
        this.sources = Checkout.root().resolve(module).resolve("src/main/java").resolve(prefix.replace('.', '/'));
        this.classPath = classPath;
    }

    /** Returns a compiler for the stream module. */
    static MutantCompiler ofStream() {
        return new MutantCompiler(
                "stream", "dev.gyre.stream.", List.of(locationOf(Job.class), locationOf(Mutant.class)));
    }

    /**
     * Returns a compiler for a package of core. Its tests must already be compiled, as they are not on this module's
     * class path.
     */
    static MutantCompiler ofCore(String name) {
        var tests = Checkout.root().resolve("core/target/test-classes");
        if (!Files.isDirectory(tests)) {
            throw new AssertionError("the tests of core are not compiled, in " + tests + ": build it too, with -am");
        }
        return new MutantCompiler("core", "dev.gyre.core." + name + ".", List.of(locationOf(NodeContext.class), tests));
    }

    Mutation mutation(Mutant mutant) {
        return new Mutation(mutant.name(), sources.resolve(mutant.file() + ".java"), mutant.code(), mutant.bug());
    }

    /** Compiles a mutant into a new folder below {@code parent}, and returns its class loader. */
    MutantLoader compile(Mutant mutant, Path parent) throws IOException {
        return mutation(mutant).compile(parent, prefix, classPath);
    }

    /**
     * Runs one seed of a simulation against a mutant, and returns its failure, if any.
     *
     * @param simulation a static method with the seed as its parameter, as {@code Class#method}
     */
    Optional<Throwable> failure(MutantLoader loader, String simulation, long seed) throws ReflectiveOperationException {
        int separator = simulation.indexOf('#');
        return loader.failure(prefix + simulation.substring(0, separator), simulation.substring(separator + 1), seed);
    }
}
