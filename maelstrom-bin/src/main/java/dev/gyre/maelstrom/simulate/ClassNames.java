package dev.gyre.maelstrom.simulate;

/** Resolves the class names that users give on the command line. */
public final class ClassNames {
    private ClassNames() {}

    /**
     * Loads a class without initializing it.
     *
     * @param name the fully qualified name, in which a nested class follows either a dot or a dollar sign
     * @throws ClassNotFoundException if there is no such class
     */
    public static Class<?> load(String name, ClassLoader loader) throws ClassNotFoundException {
        var binaryName = new StringBuilder(name);
        while (true) {
            try {
                return Class.forName(binaryName.toString(), false, loader);
            } catch (ClassNotFoundException e) {
                int dot = binaryName.lastIndexOf(".");
                if (dot < 0) {
                    throw new ClassNotFoundException(name, e);
                }
                binaryName.setCharAt(dot, '$');
            }
        }
    }
}
