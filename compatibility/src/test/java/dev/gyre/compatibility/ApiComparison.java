package dev.gyre.compatibility;

import dev.gyre.core.Internal;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AccessModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiParameter;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javassist.CtClass;
import javassist.CtMember;

/**
 * A comparison of the public types in two sets of jars. It finds the changes that break a program which calls,
 * implements or deconstructs these types. japicmp compares classes and members. The parts of records, enums and sealed
 * types, on which patterns and exhaustive switches depend, are compared here. A deprecated type is protected like
 * any other, and so is one that has become internal after the release.
 */
final class ApiComparison {
    /**
     * The types that may gain parts. Programs construct settings but do not deconstruct them, and the released
     * constructors remain. The other types are messages between the nodes of a job, which no program receives.
     */
    private static final Set<String> GROWING = Set.of(
            "dev.gyre.raft.RaftOptions",
            "dev.gyre.stream.ClusterJob$Settings",
            "dev.gyre.stream.LocalJob$Settings",
            "dev.gyre.stream.control.ControlEntry",
            "dev.gyre.stream.control.Report$Failed",
            "dev.gyre.stream.control.RequestState$Status");

    /** The part of a release that is protected. */
    enum Scope {
        /** All public types and members. */
        EXPORTED,
        /** Those that the release did not mark as {@link Internal}. */
        SUPPORTED;

        boolean covers(Optional<CtClass> released) {
            return this == EXPORTED
                    || released.filter(type -> type.hasAnnotation(Internal.class))
                            .isEmpty();
        }

        boolean coversMember(Optional<? extends CtMember> released) {
            return this == EXPORTED
                    || released.filter(member -> member.hasAnnotation(Internal.class))
                            .isEmpty();
        }
    }

    private ApiComparison() {}

    /**
     * Returns the breaking changes of each public type of the release, by the type's name. The list of a compatible
     * type is empty.
     */
    static Map<String, List<String>> compare(Collection<Path> released, Collection<Path> current, Scope scope)
            throws IOException, ClassNotFoundException {
        var oldPath = ClassPath.withLibraries(released);
        var newPath = ClassPath.withLibraries(current);
        var options = new JarArchiveComparatorOptions();
        options.setAccessModifier(AccessModifier.PROTECTED);
        options.setNoAnnotations(true);
        options.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
        options.setOldClassPath(oldPath.stream().map(Path::toString).toList());
        options.setNewClassPath(newPath.stream().map(Path::toString).toList());
        var changes = new TreeMap<String, List<String>>();
        try (var before = loader(oldPath);
                var after = loader(newPath)) {
            for (var type : new JarArchiveComparator(options).compare(archives(released), archives(current))) {
                var name = type.getFullyQualifiedName();
                if (type.getOldClass().isEmpty()
                        || !isPublic(before.loadClass(name))
                        || !scope.covers(type.getOldClass())) {
                    continue;
                }
                var breaks = new ArrayList<>(breaks(type, scope).toList());
                if (type.getNewClass().isPresent()) {
                    var oldParts = parts(before.loadClass(name));
                    var newParts = parts(after.loadClass(name));
                    if (!isSame(oldParts, newParts, name)) {
                        breaks.add("PARTS_CHANGED: " + name + " has " + newParts + ", not " + oldParts);
                    }
                }
                changes.put(name, breaks);
            }
        }
        return changes;
    }

    private static List<JApiCmpArchive> archives(Collection<Path> jars) {
        return jars.stream().map(jar -> new JApiCmpArchive(jar.toFile(), "")).toList();
    }

    /** Returns the changes of a class and of its members that break programs. */
    private static Stream<String> breaks(JApiClass type, Scope scope) {
        var name = type.getFullyQualifiedName();
        var fields = type.getFields().stream().filter(one -> scope.coversMember(one.getOldFieldOptional()));
        var members = Stream.<JApiBehavior>concat(
                        type.getConstructors().stream().filter(one -> scope.coversMember(one.getOldConstructor())),
                        type.getMethods().stream().filter(one -> scope.coversMember(one.getOldMethod())))
                .filter(ApiComparison::wasVisible);
        return Stream.of(
                        breaks(type, name),
                        breaks(type.getSuperclass(), name),
                        type.getInterfaces().stream()
                                .flatMap(one -> breaks(one, name + " is " + one.getFullyQualifiedName())),
                        fields.flatMap(one -> breaks(one, name + "." + one.getName())),
                        members.flatMap(one -> breaks(one, name + "." + one.getName() + parameters(one))))
                .flatMap(some -> some);
    }

    private static Stream<String> breaks(JApiCompatibility part, String name) {
        return part.getCompatibilityChanges().stream()
                .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
                .map(change -> change.getType() + ": " + name);
    }

    /** Returns false for a member that was private or package-private in the release, and true for a new one. */
    private static boolean wasVisible(JApiBehavior member) {
        return member.getAccessModifier()
                .getOldModifier()
                .map(access -> access.getLevel() >= AccessModifier.PROTECTED.getLevel())
                .orElse(true);
    }

    private static String parameters(JApiBehavior member) {
        return member.getParameters().stream().map(JApiParameter::getType).collect(Collectors.joining(", ", "(", ")"));
    }

    /** Returns whether a type and all its enclosing types are public. */
    private static boolean isPublic(Class<?> type) {
        var outer = type.getEnclosingClass();
        return Modifier.isPublic(type.getModifiers()) && (outer == null || isPublic(outer));
    }

    /** Returns the components of a record, the constants of an enum, or the subtypes of a sealed type. */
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

    private static URLClassLoader loader(List<Path> classPath) throws IOException {
        return new URLClassLoader(ClassPath.urls(classPath), ClassLoader.getPlatformClassLoader());
    }
}
