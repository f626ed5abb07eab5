package dev.gyre.core.host;

import dev.gyre.core.Internal;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.host.HostFlag.Scope;
import dev.gyre.core.host.HostFlag.Value;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The host's settings for a node that runs as a process. Each comes from a flag, else from a {@code GYRE_*} variable,
 * else from the file that {@code --config} names. {@link Node#run} reads them itself; a program reads them first in
 * order to add defaults of its own:
 *
 * <pre>{@code
 * var arguments = new ArrayList<>(List.of(args));
 * if (!NodeConfig.orExit(args).isSet("--data-dir")) {
 *     arguments.add("--data-dir=counter-data");
 * }
 * Node.run(Msg.class, Counter::new, arguments.toArray(String[]::new));
 * }</pre>
 *
 * <p>The host and the service share one command line. A flag that the service has read with {@link Flags}, or that
 * {@code --service-flags} lists, is the service's own. All words that are not the host's go to the service unchanged.
 */
public final class NodeConfig {
    /**
     * A value and its source.
     *
     * @param literal the value with its quotes, spaces and tilde
     * @param origin the flag, variable or line, for messages
     */
    private record Setting(String value, String literal, String origin) {}

    private final List<String> words;
    private final Map<String, String> environment;
    private final Set<String> declared;
    private final Set<String> listed = new HashSet<>();
    private final Map<HostFlag, Setting> settings = new EnumMap<>(HostFlag.class);
    private final List<String> serviceArguments = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final boolean isNetwork;
    private final boolean isEmbedded;
    private final boolean isHelp;

    /** @param declared the flags that the service has read with {@link Flags} */
    NodeConfig(List<String> words, Map<String, String> environment, Set<String> declared) {
        this(words, environment, declared, false);
    }

    private NodeConfig(List<String> words, Map<String, String> environment, Set<String> declared, boolean isEmbedded) {
        this.isEmbedded = isEmbedded;
        this.words = List.copyOf(words);
        this.environment = environment;
        this.declared = declared;
        find(HostFlag.SERVICE_FLAGS, words, environment).ifPresent(this::list);
        if (isEmbedded) {
            listed.addAll(declared); // no flag is reserved for the host
        }
        boolean isOwnConfig = listed.contains(NetworkHost.CONFIG);
        isNetwork = isEmbedded || listens(isOwnConfig ? without(HostFlag.CONFIG, words) : words, environment);
        isHelp = !isEmbedded
                && words.contains("--help")
                && !listed.contains("--help")
                && (isNetwork || !declared.contains("--help"));
        if (!isHelp) {
            var entries = entries();
            entries.stream()
                    .filter(entry -> entry.key().equals(HostFlag.SERVICE_FLAGS.key()) && listed.isEmpty())
                    .findFirst()
                    .ifPresent(entry -> list(entry.value()));
            readFile(entries);
            readEnvironment();
            readFlags();
            settings.replaceAll(this::resolve);
            settings.forEach(this::passOnToRaft);
        }
    }

    /**
     * Reads the settings from {@code arguments}, this process's environment and the configuration file.
     *
     * @throws IllegalArgumentException if a flag lacks its value or is repeated, or the file is unreadable or wrong
     */
    public static NodeConfig read(String... arguments) {
        return new NodeConfig(List.of(arguments), System.getenv(), Flags.declared());
    }

    /** Reads the settings as {@link #read(String...)} does, with the given environment. */
    public static NodeConfig read(List<String> arguments, Map<String, String> environment) {
        return new NodeConfig(arguments, environment, Set.of());
    }

    /**
     * Reads the settings among the arguments of a node that an application starts on the network. The application may
     * have flags of the same names, so a malformed one is refused only if it concerns security. Variables are not read,
     * because a process may have several nodes, but {@link #check} reports them.
     *
     * @hidden
     * @since 0.4.0
     */
    @Internal
    public static NodeConfig ofEmbedded(List<String> arguments, Map<String, String> environment) {
        var config = new NodeConfig(arguments, Map.of(), Flags.declared(), true);
        for (var flag : HostFlag.values()) {
            if (environment.containsKey(flag.variable())
                    && find(flag, arguments, Map.of()).isEmpty()) {
                config.warnings.add("a node that an application starts does not read the variable " + flag.variable()
                        + "; set the value in the program, or pass " + flag.flag() + " to NetSettings.withArguments");
            }
        }
        return config;
    }

    /**
     * Returns a factory for a host that takes no settings from the arguments. It reports the library's flags that
     * nothing has read to {@code warnings}.
     *
     * @hidden
     * @since 0.4.0
     */
    @Internal
    public static <M, S> ServiceFactory<M, S> checkingArguments(
            List<String> arguments, ServiceFactory<M, S> factory, Consumer<String> warnings) {
        var listed = find(HostFlag.SERVICE_FLAGS, arguments, Map.of())
                .map(NodeConfig::flagsIn)
                .orElse(Set.of());
        return new UnreadFlags(List.copyOf(arguments), listed, false).after(factory, warnings);
    }

    /**
     * Returns a factory that also logs the flags of Raft, replicas and jobs that nothing in the service has read.
     *
     * @hidden
     * @since 0.4.0
     */
    @Internal
    public <M, S> ServiceFactory<M, S> checking(ServiceFactory<M, S> factory) {
        return new UnreadFlags(serviceArguments(), listed, true).after(factory, UnreadFlags::log);
    }

    /** Reads the settings. If they are wrong, prints the reason to standard error and exits with code 2. */
    public static NodeConfig orExit(String... arguments) {
        try {
            return read(arguments);
        } catch (IllegalArgumentException e) {
            throw Flags.exit(e);
        }
    }

    /** Returns the help text that lists the host's flags. */
    public static String help() {
        return HostFlag.help();
    }

    /** Returns whether {@code --listen} is set, so that the node runs on the network. */
    public boolean isNetwork() {
        return isNetwork;
    }

    /** Returns whether the arguments ask for help. No settings are read in that case. */
    public boolean isHelp() {
        return isHelp;
    }

    /**
     * Returns whether a setting is given by a flag, a variable or the file.
     *
     * @param flag the name of a host flag, such as {@code --data-dir}
     * @throws IllegalArgumentException if the host has no such flag
     */
    public boolean isSet(String flag) {
        return value(flag).isPresent();
    }

    /** Returns the value of a {@linkplain #isSet setting}. A switch has the value {@code true} or {@code false}. */
    public Optional<String> value(String flag) {
        return setting(flag).map(Setting::value);
    }

    /** Returns where a {@linkplain #isSet setting} comes from, for messages: its flag, variable, or file and line. */
    public String origin(String flag) {
        return setting(flag).map(Setting::origin).orElse(flag);
    }

    /** Returns the arguments that the service finds in {@link dev.gyre.core.NodeContext#arguments}. */
    public List<String> serviceArguments() {
        return List.copyOf(serviceArguments);
    }

    private Optional<Setting> setting(String flag) {
        var known = HostFlag.of(flag)
                .filter(HostFlag.settings()::contains)
                .orElseThrow(() -> new IllegalArgumentException("the host has no flag " + flag));
        return Optional.ofNullable(settings.get(known));
    }

    /**
     * Looks for settings that would be ignored. This is separate from reading, because a program may still add flags.
     *
     * @return warnings about those that may be intended
     * @throws IllegalArgumentException for one that is almost certainly a mistake
     * @hidden
     * @since 0.4.0
     */
    @Internal
    public List<String> check() {
        var own = new HashSet<>(declared);
        own.addAll(listed);
        var ignored = new IgnoredSettings(settings.keySet(), own, isNetwork, isEmbedded);
        var all = new ArrayList<>(warnings);
        all.addAll(ignored.check(serviceArguments, environment));
        return all;
    }

    /** Returns whether a flag, a variable or a readable configuration file says where the node listens. */
    static boolean listens(List<String> words, Map<String, String> environment) {
        if (find(HostFlag.LISTEN, words, environment).isPresent()) {
            return true;
        }
        try {
            return find(HostFlag.CONFIG, words, environment).map(file -> ConfigFile.read(path(file))).stream()
                    .flatMap(List::stream)
                    .anyMatch(entry -> entry.key().equals(HostFlag.LISTEN.key()));
        } catch (IllegalArgumentException unreadable) {
            return false; // reading the settings reports it, unless the file is the service's own
        }
    }

    private static Optional<String> find(HostFlag flag, List<String> words, Map<String, String> environment) {
        for (int i = 0; i < words.size(); i++) {
            var argument = Argument.at(words, i);
            if (argument.name().equals(flag.flag())) {
                return Optional.of(argument.value().orElse(""));
            }
        }
        return Optional.ofNullable(environment.get(flag.variable())).map(ConfigFile::unquote);
    }

    private static List<String> without(HostFlag flag, List<String> words) {
        return words.stream()
                .filter(word -> !word.equals(flag.flag()) && !word.startsWith(flag.flag() + "="))
                .toList();
    }

    /** Adds a setting of the file or the environment to the service's arguments. A flag is there already. */
    private void passOnToRaft(HostFlag flag, Setting setting) {
        if (flag.isForRaft() && isNetwork && find(flag, words, Map.of()).isEmpty()) {
            if (!flag.value().fits(setting.value())) {
                throw new IllegalArgumentException(
                        setting.origin() + " takes " + flag.value().label() + ", not \"" + setting.value() + "\"");
            }
            serviceArguments.addAll(List.of(flag.flag(), setting.value()));
        }
    }

    private void list(String names) {
        listed.addAll(flagsIn(names));
    }

    private static Set<String> flagsIn(String names) {
        var flags = new HashSet<String>();
        for (var name : names.split(",", -1)) {
            flags.add(name.strip().startsWith("-") ? name.strip() : "--" + name.strip());
        }
        return flags;
    }

    /** Returns the entries of the configuration file, or none if {@code --config} seems to be the service's flag. */
    private List<ConfigFile.Entry> entries() {
        boolean isOwn = listed.contains(NetworkHost.CONFIG) || (!isNetwork && declared.contains(NetworkHost.CONFIG));
        var flagged = isOwn ? Optional.<String>empty() : find(HostFlag.CONFIG, words, Map.of());
        var file = flagged.or(() -> find(HostFlag.CONFIG, List.of(), environment));
        if (file.isEmpty() || file.get().isEmpty()) {
            return List.of();
        }
        if (isEmbedded) {
            return embeddedEntries(file.get());
        }
        if (isNetwork || flagged.isEmpty()) {
            return ConfigFile.read(path(file.get()));
        }
        var named = path(file.get()).toFile();
        boolean isPath = named.exists() || file.get().matches("[^\\s{:]*[./\\\\].*");
        if (!isPath || named.isDirectory()) {
            return List.of();
        }
        var entries = ConfigFile.read(named.toPath());
        var keys = HostFlag.settings().stream().map(HostFlag::key).toList();
        var known = entries.stream()
                .flatMap(entry -> Spelling.nearest(entry.key(), keys).stream())
                .toList();
        boolean isForHost = 2 * known.size() > entries.size()
                && known.stream().anyMatch(Set.of("node", "listen", "peers")::contains);
        return isForHost ? entries : List.of();
    }

    /** Returns all entries of a file that has only the host's settings, and the critical ones of any other. */
    private List<ConfigFile.Entry> embeddedEntries(String file) {
        var advice = IgnoredSettings.advice(NetworkHost.CONFIG);
        List<ConfigFile.Entry> entries;
        try {
            entries = ConfigFile.read(path(file));
        } catch (IllegalArgumentException unreadable) {
            warnings.add("the host ignores --config: " + unreadable.getMessage() + advice);
            return List.of();
        }
        var foreign = entries.stream()
                .filter(entry -> HostFlag.of("--" + entry.key())
                        .filter(flag -> flag.scope() != Scope.SERVICE
                                && (flag.value() == Value.NONE || flag.value().fits(entry.value())))
                        .isEmpty())
                .findFirst();
        if (foreign.isEmpty()) {
            return entries;
        }
        warnings.add(foreign.get().where()
                + " is not a valid setting of the host, which therefore takes only cluster-state and the"
                + " settings for security from --config. Correct the line" + advice);
        return entries.stream()
                .filter(entry -> HostFlag.settings().stream()
                        .anyMatch(flag -> flag.isCritical()
                                && Spelling.distance(entry.key(), flag.key())
                                        <= (flag.value().fits(entry.value()) ? 1 : 0)))
                .toList();
    }

    private void readFile(List<ConfigFile.Entry> entries) {
        var keys = HostFlag.settings().stream().map(HostFlag::key).toList();
        for (var entry : entries) {
            if (!keys.contains(entry.key())) {
                throw new IllegalArgumentException(
                        entry.where() + ": unknown setting \"" + printable(entry.key()) + "\"; "
                                + Spelling.nearest(entry.key().replaceFirst("^GYRE_", ""), keys)
                                        .map(key -> "did you mean " + key + "?")
                                        .orElse("each line is name=value, with one of " + String.join(", ", keys)));
            }
            var flag = HostFlag.of("--" + entry.key()).orElseThrow();
            var value = flag.value() == Value.NONE && entry.value().isEmpty() ? "true" : entry.value();
            var before = settings.put(flag, new Setting(value, entry.literal(), entry.where() + ": " + entry.key()));
            if (flag == HostFlag.CONFIG) {
                warnings.add(entry.where() + ": config is ignored, because one file cannot include another");
            } else if (before != null) {
                warnings.add(before.origin() + " is ignored, because " + entry.where() + " sets it again");
            }
        }
    }

    private static String printable(String key) {
        return key.substring(0, Math.min(key.length(), 60)).replaceAll("\\p{C}", "?");
    }

    private void readEnvironment() {
        for (var flag : HostFlag.settings()) {
            var text = environment.get(flag.variable());
            if (text != null) {
                settings.put(flag, new Setting(ConfigFile.unquote(text), text, flag.variable()));
            }
        }
    }

    private void readFlags() {
        var seen = new HashSet<HostFlag>();
        for (int i = 0; i < words.size(); ) {
            var argument = Argument.at(words, i);
            var flag = HostFlag.of(argument.name())
                    .filter(known -> !listed.contains(known.flag()))
                    .orElse(null);
            if (flag == null) {
                serviceArguments.add(words.get(i++));
                continue;
            }
            var own = words.subList(i, i + argument.wordsAs(flag));
            i += own.size();
            boolean isHosts = switch (flag.scope()) {
                case EVERY_HOST -> true;
                case NETWORK -> isNetwork && !(declared.contains(flag.flag()) && !Flags.RESERVED.contains(flag));
                case SHARED -> isNetwork && !declared.contains(flag.flag()) && argument.fits(flag);
                case SERVICE -> false;
            };
            if (isEmbedded) {
                serviceArguments.addAll(own);
            } else if (flag.scope() == Scope.SERVICE) {
                serviceArguments.addAll(separated(flag, argument).orElse(own));
            } else if (!isHosts || flag.scope() == Scope.SHARED) {
                serviceArguments.addAll(own);
            }
            if (isHosts
                    && isEmbedded
                    && !flag.isForSecurity()
                    && (seen.contains(flag)
                            || argument.valueFor(flag).orElse("").isEmpty())) {
                warnings.add("the host ignores " + flag.flag() + " where it is repeated or has no value. Give it once"
                        + IgnoredSettings.advice(flag.flag()));
                continue;
            }
            if (isHosts && !seen.add(flag) && flag.value() != Value.NONE) {
                throw new IllegalArgumentException(flag.flag() + " is given twice; remove one");
            }
            // Without --listen the flag goes to the service, but a program may yet add --listen and asks what is set.
            if (isHosts || (!isNetwork && flag.scope() != Scope.SERVICE && !declared.contains(flag.flag()))) {
                take(flag, argument, isHosts);
            }
        }
    }

    private void take(HostFlag flag, Argument argument, boolean isRequired) {
        var value = argument.valueFor(flag);
        if (value.isEmpty() && isRequired) {
            throw new IllegalArgumentException(
                    flag.flag() + " needs a value after it: " + flag.value().label());
        }
        var text = value.orElse("");
        var before = settings.put(flag, new Setting(text, text, flag.flag()));
        if (flag == HostFlag.DATA_DIR
                && before != null
                && isNetwork
                && !before.value().equals(text)
                && DataFolder.hasData(before.literal(), "")
                && !DataFolder.hasData(text, "")) {
            warnings.add("--data-dir " + text + " is empty and overrides " + before.origin() + ", whose folder "
                    + before.literal() + " holds data");
        }
    }

    /** Turns {@code --flag=value} into the separate words that the library's services look for. */
    private static Optional<List<String>> separated(HostFlag flag, Argument argument) {
        return argument.attached().flatMap(value -> {
            if (flag.value() != Value.NONE) {
                return Optional.of(List.of(flag.flag(), value));
            }
            return argument.fits(flag)
                    ? Optional.of(value.equals("true") ? List.of(flag.flag()) : List.<String>of())
                    : Optional.empty();
        });
    }

    /** Checks a setting that the host will use, and expands a path. */
    private Setting resolve(HostFlag flag, Setting setting) {
        if (!isNetwork && flag != HostFlag.DATA_DIR) {
            return setting;
        }
        if (flag == HostFlag.CLUSTER) {
            if (!setting.value().equals(setting.literal())
                    && !setting.value().equals(setting.value().strip())) {
                return setting; // quoted in order to keep its spaces
            } else if (!setting.value().equals(setting.literal())) {
                warnings.add("%s is read as [%s]; nodes that take it literally, as [%s], will refuse this one"
                        .formatted(setting.origin(), setting.value(), setting.literal()));
            }
            return setting;
        }
        if (setting.value().isEmpty()) {
            throw new IllegalArgumentException(setting.origin() + " is empty; give it a value, or leave it out");
        }
        if (flag.value() != Value.FILE && flag.value() != Value.FOLDER) {
            return setting;
        }
        var path = expand(setting.value());
        if (isEmbedded) {
            return new Setting(path, setting.literal(), setting.origin()); // the program may have chosen another path
        }
        if (flag == HostFlag.DATA_DIR) {
            var node = isNetwork ? value(NetworkHost.NODE).orElse("") : "";
            path = DataFolder.choose(path, setting.literal(), node, warnings::add);
        }
        if (File.separatorChar == '/' && path.matches("([A-Za-z]:|\\.{1,2}|\\\\)\\\\.*") && !new File(path).exists()) {
            throw new IllegalArgumentException(
                    setting.origin() + " is the Windows path " + path + "; give a path on this machine");
        }
        return new Setting(path, setting.literal(), setting.origin());
    }

    private static Path path(String text) {
        return Path.of(expand(text));
    }

    /** Replaces a leading tilde, which no shell has done in a file or in {@code --flag=~/folder}. */
    private static String expand(String path) {
        boolean isHome = path.equals("~") || path.startsWith("~/") || path.startsWith("~" + File.separator);
        return isHome ? System.getProperty("user.home") + path.substring(1) : path;
    }
}
