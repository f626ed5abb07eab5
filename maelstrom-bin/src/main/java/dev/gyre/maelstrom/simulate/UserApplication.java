package dev.gyre.maelstrom.simulate;

import dev.gyre.core.host.Application;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Optional;

/** Loads the {@link Application} that a class holds in a static field. */
public final class UserApplication {
    private UserApplication() {}

    /**
     * Returns the application of a class, and enables assertions in the classes that its loader has not initialized yet.
     *
     * @throws ClassNotFoundException if the class does not exist
     * @throws IllegalArgumentException unless it has exactly one; the message says why and what to do
     */
    public static Application load(String name, ClassLoader loader) throws ClassNotFoundException {
        try {
            var fields = Arrays.stream(
                            UserService.loadWithAssertions(name, loader).getDeclaredFields())
                    .filter(field -> Modifier.isStatic(field.getModifiers()) && field.getType() == Application.class)
                    .toList();
            if (fields.size() != 1) {
                throw wrong(
                        name,
                        "must have exactly one static field of the type " + Application.class.getName() + ", but has "
                                + fields.stream().map(Field::getName).toList()
                                + "; name the class that describes the roles");
            }
            var field = fields.getFirst();
            var unused = field.trySetAccessible(); // if that fails, so does the access
            return Optional.ofNullable((Application) field.get(null))
                    .orElseThrow(
                            () -> wrong(name, "has null in " + field.getName() + "; initialize it in its declaration"));
        } catch (LinkageError | IllegalAccessException e) {
            throw wrong(name, UserService.notLoaded(e));
        }
    }

    private static IllegalArgumentException wrong(String name, String problem) {
        return new IllegalArgumentException("--application " + name + " " + problem);
    }
}
