package dev.gyre.core.config;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The flags that belong to the service, because it has read them with {@code Flags} or its operator has listed them. */
public final class OwnFlags {
    /** The flags that the network host takes even if the service reads them. */
    public static final Set<Setting> RESERVED = Set.of(
            Setting.NODE,
            Setting.LISTEN,
            Setting.PEERS,
            Setting.CLUSTER,
            Setting.HTTP,
            Setting.TLS_CERT,
            Setting.TLS_KEY,
            Setting.TLS_CA,
            Setting.INSECURE,
            Setting.STOP_TIMEOUT,
            Setting.CONFIG);

    /** A process has one command line, which {@code main} hands first to {@code Flags} and then to the host. */
    private static final Set<String> DECLARED = ConcurrentHashMap.newKeySet();

    private OwnFlags() {}

    /** Records flags that the service reads, for the rest of the process. */
    public static void declare(Collection<String> flags) {
        DECLARED.addAll(flags);
    }

    public static Set<String> declared() {
        return Set.copyOf(DECLARED);
    }

    /** Returns the flags in {@code --service-flags} or its variable. */
    static Set<String> listed(List<String> words, Map<String, String> environment) {
        return Given.in(words, Setting.SERVICE_FLAGS)
                .or(() -> Given.in(environment, Setting.SERVICE_FLAGS))
                .map(names -> parse(names.value()))
                .orElse(Set.of());
    }

    /** Returns the flags in a list whose names may lack their dashes. */
    static Set<String> parse(String names) {
        return Stream.of(names.split(",", -1))
                .map(String::strip)
                .map(name -> name.startsWith("-") ? name : "--" + name)
                .collect(Collectors.toUnmodifiableSet());
    }
}
