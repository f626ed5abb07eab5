package dev.gyre.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.compatibility.ApiComparison.Scope;
import dev.gyre.testsupport.Checkout;
import dev.gyre.testsupport.Needs;
import dev.gyre.testsupport.Program;
import dev.gyre.testsupport.ReleaseCheck;
import dev.gyre.testsupport.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that programs written against a release still compile and link, for every published artifact. */
class ApiTest {
    private static final String ADVICE = """
            Programs written against %s no longer compile or link:
              %s
            Restore the released API, and add the new one beside it: a method as an overload, which in an interface \
            must be a default method, and a component, constant or subtype in a type of its own.""";

    private static final Pattern EXPORTS = Pattern.compile("^ *exports ([\\w.]+);", Pattern.MULTILINE);
    private static final Pattern MODULE = Pattern.compile("<module>(.+?)</module>");

    /** The packages of the examples that users relied on before the library had their contents. */
    private static final Set<String> API_OF_EXAMPLES = Set.of("dev.gyre.examples", "dev.gyre.examples.replicated");

    /** The BOM has no classes. The operator is a program, whose interface {@link SchemaTest} checks. */
    private static final List<String> WITHOUT_JAVA_API = List.of("bom", "connectors/kubernetes");

    @Slow
    @Needs(Program.GIT)
    @ParameterizedTest
    @MethodSource("dev.gyre.compatibility.Release#recent")
    void apiOfARecentReleaseIsIntact(Release release, @TempDir Path folder) throws Exception {
        assertCompatible(release, folder);
    }

    @ReleaseCheck
    @Needs(Program.GIT)
    @ParameterizedTest
    @MethodSource("earlierReleases")
    void apiOfAnEarlierReleaseIsIntact(Release release, @TempDir Path folder) throws Exception {
        assertCompatible(release, folder);
    }

    static List<Release> earlierReleases() {
        return Release.all().stream()
                .filter(release -> !Release.recent().contains(release))
                .toList();
    }

    @Test
    void everyPublishedModuleIsCompared() throws IOException {
        var root = Checkout.root();
        // The modules of profiles, such as the benchmarks, are not part of a release.
        var pom = Files.readString(root.resolve("pom.xml")).replaceFirst("(?s)<profiles>.*</profiles>", "");
        var published = new ArrayList<String>();
        for (var module : matches(MODULE, pom)) {
            if (!Files.readString(root.resolve(module).resolve("pom.xml")).contains("<maven.deploy.skip>true<")) {
                published.add(module);
            }
        }
        var known = Stream.concat(Arrays.stream(Artifact.values()).map(Artifact::module), WITHOUT_JAVA_API.stream());
        assertThat(published)
                .as("the published modules, each of which needs a constant in Artifact")
                .containsExactlyInAnyOrderElementsOf(known.toList());
    }

    private static void assertCompatible(Release release, Path folder) throws Exception {
        var released = release.jars();
        var current = currentJars(folder);
        // All artifacts are compared at once, because a method may have moved to a supertype in another one.
        // The internal API that 0.4.0 exported is protected by the comparison with that release, and no later one is.
        var scope = release.sample().format() <= Release.FORMAT_OF_0_4 ? Scope.EXPORTED : Scope.SUPPORTED;
        var changes = ApiComparison.compare(released.values(), current.values(), scope);
        var breaks = new ArrayList<String>();
        for (var artifact : released.keySet()) {
            var descriptor = artifact.module() + "/src/main/java/module-info.java";
            var oldExports = exports(release.file(descriptor), released.get(artifact));
            var newExports = exports(currentFile(descriptor), current.get(artifact));
            var api = artifact == Artifact.EXAMPLES ? API_OF_EXAMPLES : oldExports;
            var types = changes.keySet().stream()
                    .filter(type -> api.contains(type.substring(0, type.lastIndexOf('.'))))
                    .toList();
            assertThat(types).as("the compared types of %s", artifact).isNotEmpty();
            types.forEach(type -> breaks.addAll(changes.get(type)));
            api.stream()
                    .filter(name -> oldExports.contains(name) && !newExports.contains(name))
                    .forEach(name -> breaks.add("PACKAGE_NOT_EXPORTED: " + name + " from " + artifact.module()));
        }
        assertThat(breaks)
                .withFailMessage(ADVICE, release, String.join("\n  ", breaks))
                .isEmpty();
    }

    /** Returns the jars of this build. Folders of classes are packed into {@code folder}, as japicmp reads only jars. */
    private static Map<Artifact, Path> currentJars(Path folder) throws IOException {
        var jars = new EnumMap<Artifact, Path>(Artifact.class);
        for (var artifact : Artifact.values()) {
            var location = artifact.current();
            jars.put(
                    artifact,
                    Files.isDirectory(location)
                            ? Archive.packJar(location, folder.resolve(artifact + ".jar"))
                            : location);
        }
        return jars;
    }

    private static Optional<String> currentFile(String path) throws IOException {
        var file = Checkout.root().resolve(path);
        return Files.exists(file) ? Optional.of(Files.readString(file)) : Optional.empty();
    }

    /** Returns the packages that an artifact exports to all programs. Without a descriptor, it exports all of them. */
    private static Set<String> exports(Optional<String> descriptor, Path jar) throws IOException {
        if (descriptor.isPresent()) {
            return new TreeSet<>(matches(EXPORTS, descriptor.get()));
        }
        try (var zip = new ZipFile(jar.toFile())) {
            return zip.stream()
                    .map(ZipEntry::getName)
                    .filter(name -> name.startsWith("dev/") && name.endsWith(".class"))
                    .map(name -> name.substring(0, name.lastIndexOf('/')).replace('/', '.'))
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    private static List<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }
}
