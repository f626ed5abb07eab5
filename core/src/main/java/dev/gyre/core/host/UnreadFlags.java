package dev.gyre.core.host;

import dev.gyre.core.ServiceFactory;
import dev.gyre.core.host.HostFlag.Scope;
import dev.gyre.core.loop.ServiceArguments;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The check for flags of the library that reach a service in which nothing reads them. It runs when the service has been
 * created, because only then is it known whether the node has Raft, a replica or a job.
 */
final class UnreadFlags {
    private static final Logger log = LoggerFactory.getLogger(UnreadFlags.class);

    private static final List<String> JOB_FLAGS =
            List.of("--founders", "--job-workers", "--job-version", "--drain-timeout");

    private final List<String> words;
    private final Set<String> listed;
    private final boolean hostReadsFlags;

    /**
     * @param listed the flags in {@code --service-flags}
     * @param hostReadsFlags whether the host has taken its flags, and has reported its {@link IgnoredSettings}
     */
    UnreadFlags(List<String> words, Set<String> listed, boolean hostReadsFlags) {
        this.words = words;
        this.listed = listed;
        this.hostReadsFlags = hostReadsFlags;
    }

    static void log(String warning) {
        log.warn("{}", warning);
    }

    /** Returns a factory that runs this check after {@code factory}. */
    <M, S> ServiceFactory<M, S> after(ServiceFactory<M, S> factory, Consumer<String> warnings) {
        if (words.isEmpty()) {
            return factory;
        }
        return node -> {
            var service = factory.create(node);
            for (int i = 0; i < words.size(); i++) {
                var argument = Argument.at(words, i);
                if (argument.isDashed() && !listed.contains(argument.name())) {
                    check(argument, node.arguments())
                            .ifPresent(warning -> warnings.accept(warning + IgnoredSettings.advice(argument.name())));
                }
            }
            return service;
        };
    }

    /** Returns a warning if the argument has no effect. */
    private Optional<String> check(Argument argument, List<String> arguments) {
        var name = argument.name();
        var flag = HostFlag.of(name).orElse(null);
        if (ServiceArguments.isRead(arguments, name)) {
            return flag == HostFlag.JOIN && !argument.fits(flag)
                    ? Optional.of(
                            name + " is ignored, because its value is neither true nor false. Leave the value out")
                    : Optional.empty();
        }
        if (flag == HostFlag.SERVICE_FLAGS || Flags.declared().contains(name)) {
            return Optional.empty();
        }
        if (flag == null) {
            return JOB_FLAGS.contains(name) ? lacks(name, "cluster job") : checkSpelling(name);
        }
        if (flag.isForRaft()) {
            return lacks(name, "Raft group");
        }
        if (flag.scope() == Scope.SERVICE) {
            return lacks(
                    name,
                    flag == HostFlag.JOIN ? "Replica, ReplicatedNode or cluster job" : "Replica or ReplicatedNode");
        }
        if (hostReadsFlags) {
            return Optional.empty();
        }
        return Optional.of(name + " has no effect, because this host takes no settings from the arguments."
                + " Remove it, or start the node with Node.run");
    }

    private static Optional<String> lacks(String name, String reader) {
        return Optional.of(name + " has no effect, because the node has no " + reader + ". Remove it");
    }

    private Optional<String> checkSpelling(String name) {
        var others =
                Stream.of(HostFlag.values()).filter(flag -> !hostReadsFlags).map(HostFlag::flag);
        return Stream.concat(JOB_FLAGS.stream(), others)
                .filter(known -> Spelling.isSlip(name, known))
                .findFirst()
                .map(known -> name + " resembles " + known + ", but is passed to the service");
    }
}
