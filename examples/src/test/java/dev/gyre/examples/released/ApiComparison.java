package dev.gyre.examples.released;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.examples.released.Baseline.Artifact;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AccessModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiParameter;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.Arguments;

/**
 * Checks that everything a program could name in a released module still exists, and that nobody who implements or
 * deconstructs one of its types has to do more. japicmp compares classes and members. The parts of records, enums and
 * sealed interfaces, on which patterns and exhaustive switches depend, are compared here.
 */
public final class ApiComparison {
    private static final String CURE = """
            programs written against the %s do not compile or link any more. Bring back what is missing, and add what \
            is new beside it: a method as an overload, in an interface as a default method; a component, constant or \
            subtype in a type of its own""";

    private static final Pattern EXPORTS = Pattern.compile("^ *exports ([\\w.]+);", Pattern.MULTILINE);

    /** The packages of the examples that users relied on before the library had their contents. */
    private static final List<String> OF_EXAMPLES = List.of("dev.gyre.examples", "dev.gyre.examples.replicated");

    /**
     * Types that may get more parts behind the released ones: settings, which programs make and never take apart, and whose earlier constructors stay; and what the nodes of a job tell each other, of
     * which no program ever gets hold.
     */
    private static final Set<String> GROWING = Set.of(
            "dev.gyre.raft.RaftOptions",
            "dev.gyre.stream.ClusterJob$Settings",
            "dev.gyre.stream.LocalJob$Settings",
            "dev.gyre.stream.control.ControlEntry",
            "dev.gyre.stream.control.Report$Failed",
            "dev.gyre.stream.control.RequestState$Status");

    private ApiComparison() {}

    /** Returns today's module and its dependencies as jars, packing folders of classes into {@code folder}. */
    private static List<Path> jars(Artifact artifact, Path folder) throws IOException {
        var jars = new ArrayList<Path>();
        for (var place : Baseline.current(artifact)) {
            var jar = place;
            if (Files.isDirectory(place)) {
                jar = folder.resolve(jars.size() + ".jar");
                Archive.pack(place, jar);
            }
            jars.add(jar);
        }
        return jars;
    }

    /** Compares the last released jar with all present ones, as a method may have moved to a supertype in a dependency. */
    private static List<JApiClass> compare(List<Path> released, List<Path> now) {
        var options = new JarArchiveComparatorOptions();
        options.setAccessModifier(AccessModifier.PROTECTED);
        options.setNoAnnotations(true);
        options.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
        options.setOldClassPath(List.of(Baseline.classPath(released).split(File.pathSeparator)));
        options.setNewClassPath(List.of(Baseline.classPath(now).split(File.pathSeparator)));
        return new JarArchiveComparator(options)
                .compare(
                        List.of(new JApiCmpArchive(released.getLast().toFile(), "released")),
                        now.stream()
                                .map(jar -> new JApiCmpArchive(jar.toFile(), "now"))
                                .toList());
    }

    /** The changes of a class and of its members that break programs. */
    private static Stream<String> breaks(JApiClass type) {
        var name = type.getFullyQualifiedName();
        var members = Stream.of(type.getConstructors(), type.getMethods())
                .flatMap(List::stream)
                .filter(ApiComparison::wasVisible);
        return Stream.of(
                        breaks(type, name),
                        breaks(type.getSuperclass(), name),
                        type.getInterfaces().stream()
                                .flatMap(one -> breaks(one, name + " is " + one.getFullyQualifiedName())),
                        type.getFields().stream().flatMap(one -> breaks(one, name + "." + one.getName())),
                        members.flatMap(one -> breaks(one, name + "." + one.getName() + parameters(one))))
                .flatMap(some -> some);
    }

    private static Stream<String> breaks(JApiCompatibility part, String name) {
        return part.getCompatibilityChanges().stream()
                .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
                .map(change -> change.getType() + ": " + name);
    }

    /** Whether a program could name it in the release; a member that is new breaks nobody who calls. */
    private static boolean wasVisible(JApiBehavior member) {
        return member.getAccessModifier()
                .getOldModifier()
                .map(access -> access.getLevel() >= AccessModifier.PROTECTED.getLevel())
                .orElse(true);
    }

    private static String parameters(JApiBehavior member) {
        return member.getParameters().stream().map(JApiParameter::getType).collect(Collectors.joining(", ", "(", ")"));
    }

    /** Whether anybody could name it: a nested type is as hidden as what is around it. */
    private static boolean isPublic(Class<?> type) {
        var outer = type.getEnclosingClass();
        return Modifier.isPublic(type.getModifiers()) && (outer == null || isPublic(outer));
    }

    /** What patterns and switches take apart. */
    private static List<String> parts(Class<?> type) {
        if (type.isRecord()) {
            return Arrays.stream(type.getRecordComponents())
                    .map(part -> part.getGenericType().getTypeName() + " " + part.getName())
                    .toList();
        }
        if (type.isEnum()) {
            return Arrays.stream(type.getEnumConstants()).map(String::valueOf).toList();
        }
        return type.isSealed()
                ? Arrays.stream(type.getPermittedSubclasses())
                        .map(Class::getName)
                        .sorted()
                        .toList()
                : List.of();
    }

    private static boolean isSame(List<String> released, List<String> now, String type) {
        return GROWING.contains(type) ? now.containsAll(released) : now.equals(released);
    }

    private static URLClassLoader loader(List<Path> jars) throws IOException {
        var urls = new ArrayList<URL>();
        for (var jar : jars) {
            urls.add(jar.toUri().toURL());
        }
        for (var library : Baseline.libraries()) {
            urls.add(library.toUri().toURL());
        }
        return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    /** Returns the packages that users could name. A module without a descriptor hides none. */
    private static Predicate<String> exported(Baseline release, Artifact artifact) throws Exception {
        if (artifact == Artifact.EXAMPLES) {
            return OF_EXAMPLES::contains;
        }
        var descriptor = release.descriptor(artifact);
        var packages = EXPORTS.matcher(descriptor)
                .results()
                .map(match -> match.group(1))
                .toList();
        return name -> descriptor.isEmpty() || packages.contains(name);
    }

    /** Returns the arguments of a test: each release, with each of {@code artifacts} that it has. */
    public static List<Arguments> cases(Artifact... artifacts) throws Exception {
        var cases = new ArrayList<Arguments>();
        for (var release : Baseline.releases()) {
            for (var artifact : artifacts) {
                if (release.has(artifact)) {
                    cases.add(Arguments.of(release, artifact));
                }
            }
        }
        return cases;
    }

    /** Fails if today's module breaks a program written against the release. {@code folder} is for scratch files. */
    public static void assertCompatible(Baseline release, Artifact artifact, Path folder) throws Exception {
        var released = release.jars(artifact);
        var isExported = exported(release, artifact);
        var jars = jars(artifact, folder);
        var breaks = new ArrayList<String>();
        int compared = 0;
        try (var before = loader(released);
                var after = loader(jars)) {
            for (var type : compare(released, jars)) {
                var name = type.getFullyQualifiedName();
                if (type.getOldClass().isEmpty() || !isExported.test(name.substring(0, name.lastIndexOf('.')))) {
                    continue;
                }
                var old = before.loadClass(name);
                if (!isPublic(old)) {
                    continue;
                }
                compared++;
                breaks(type).forEach(breaks::add);
                if (type.getNewClass().isPresent()) {
                    var parts = parts(old);
                    var now = parts(after.loadClass(name));
                    if (!isSame(parts, now, name)) {
                        breaks.add("PARTS_CHANGED: " + name + " has " + now + ", not " + parts);
                    }
                }
            }
        }
        assertThat(compared).as("public classes compared").isPositive();
        assertThat(breaks).as(CURE, release).isEmpty();
    }
}
