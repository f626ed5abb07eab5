package dev.gyre.core.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The value that a setting has been given, and its source.
 *
 * @param literal the value with its quotes, spaces and tilde
 * @param origin the flag, variable or line, for messages
 */
public record Given(String value, String literal, Source source, String origin) {
    /** The sources of values, in descending order of precedence. */
    public enum Source {
        FLAG,
        VARIABLE,
        FILE,
        PROGRAM
    }

    static Given byFlag(Setting setting, String value) {
        return new Given(value, value, Source.FLAG, setting.flag());
    }

    /** Finds a setting's flag. If it is repeated, the first applies, but the last for the two flags of replicas. */
    static Optional<Given> in(List<String> words, Setting setting) {
        return Argument.all(words).stream()
                .filter(argument -> argument.name().equals(setting.flag()))
                .reduce((first, second) -> setting.reader() == Setting.Reader.REPLICA ? second : first)
                .map(argument -> byFlag(setting, argument.valueFor(setting).orElse("")));
    }

    /** Finds a setting's variable. For replicas and jobs, a blank one counts as absent. An older name needs no unit. */
    static Optional<Given> in(Map<String, String> environment, Setting setting) {
        for (var name : setting.variables()) {
            var text = environment.get(name);
            if (text != null && !(setting.isForService() && text.isBlank())) {
                // The version is stored, and compared with those of the other nodes.
                var value = setting == Setting.JOB_VERSION ? text : ConfigFile.unquote(text);
                boolean countsSeconds =
                        !name.equals(setting.variable()) && setting.form() == Form.DURATION && Form.COUNT.fits(value);
                return Optional.of(new Given(countsSeconds ? value + "s" : value, text, Source.VARIABLE, name));
            }
        }
        return Optional.empty();
    }

    Given withValue(String other) {
        return new Given(other, literal, source, origin);
    }
}
