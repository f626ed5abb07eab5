package dev.gyre.maelstrom.store;

import dev.gyre.workloads.edn.EdnJson;
import dev.gyre.workloads.edn.EdnValue;
import dev.gyre.workloads.edn.EdnValue.Keyword;
import dev.gyre.workloads.engine.HistoryEvent;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Writes a history in Jepsen's formats: {@code history.edn} for programs and {@code history.txt} for people. */
public final class JepsenFiles {
    /** The functions whose values are transactions. Each micro-operation starts with a keyword in EDN. */
    private static final Set<String> TRANSACTIONS = new TreeSet<>(List.of("txn", "send", "poll"));

    /** The format of a recorded error: its code, its name and an optional text. */
    private static final Pattern ERROR = Pattern.compile("([0-9]{1,9}) ([^ :]+)(?:: (.*))?", Pattern.DOTALL);

    private JepsenFiles() {}

    /** Writes both files into the folder of a run. */
    public static void write(Path folder, List<HistoryEvent> events) throws IOException {
        try (var edn = Files.newBufferedWriter(folder.resolve("history.edn"));
                var txt = Files.newBufferedWriter(folder.resolve("history.txt"))) {
            for (int i = 0; i < events.size(); i++) {
                edn.write(operation(i, events.get(i)).toString());
                edn.write('\n');
                txt.write(line(events.get(i)));
                txt.write('\n');
            }
        }
    }

    private static EdnValue operation(int index, HistoryEvent event) {
        var map = new LinkedHashMap<EdnValue, EdnValue>();
        map.put(new Keyword("index"), new EdnValue.Int(BigInteger.valueOf(index)));
        map.put(new Keyword("time"), new EdnValue.Int(BigInteger.valueOf(event.atNanos())));
        map.put(new Keyword("type"), type(event));
        map.put(new Keyword("process"), process(event));
        map.put(new Keyword("f"), new Keyword(event.function()));
        map.put(new Keyword("value"), value(event));
        event.error().ifPresent(text -> map.put(new Keyword("error"), error(text)));
        event.details()
                .properties()
                .forEach(entry -> map.put(new Keyword(entry.getKey()), EdnJson.edn(entry.getValue())));
        return new EdnValue.MapOf(map);
    }

    /** Formats an event for {@code history.txt} and {@code jepsen.log}. */
    static String line(HistoryEvent event) {
        var line = process(event) + "\t" + type(event) + "\t:" + event.function() + "\t" + value(event);
        return event.error().map(text -> line + "\t" + error(text)).orElse(line);
    }

    private static EdnValue type(HistoryEvent event) {
        return new Keyword(event.type().label());
    }

    private static EdnValue process(HistoryEvent event) {
        return event.isNemesis() ? new Keyword(event.process()) : new EdnValue.Int(new BigInteger(event.process()));
    }

    private static EdnValue value(HistoryEvent event) {
        var value = EdnJson.edn(event.value());
        if (!(value instanceof EdnValue.Vector(var parts)) || !TRANSACTIONS.contains(event.function())) {
            return value;
        }
        return new EdnValue.Vector(parts.stream().map(JepsenFiles::part).toList());
    }

    private static EdnValue part(EdnValue part) {
        if (!(part instanceof EdnValue.Vector(var elements))
                || elements.isEmpty()
                || !(elements.getFirst() instanceof EdnValue.Text(var function))) {
            return part;
        }
        var named = new ArrayList<>(elements);
        named.set(0, new Keyword(function));
        return new EdnValue.Vector(named);
    }

    /** Converts an error to Maelstrom's form: {@code :net-timeout}, or a vector of the error's name and text. */
    private static EdnValue error(String text) {
        var matcher = ERROR.matcher(text);
        if (!matcher.matches()) {
            return new EdnValue.Text(text);
        }
        if (Integer.parseInt(matcher.group(1)) == 0) {
            return new Keyword("net-timeout");
        }
        EdnValue said = matcher.group(3) == null ? new EdnValue.Nil() : new EdnValue.Text(matcher.group(3));
        return new EdnValue.Vector(List.of(new Keyword(matcher.group(2)), said));
    }
}
