package dev.gyre.testsupport;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.xml.sax.SAXException;

/**
 * The outcome of a test class, as Surefire has recorded it.
 *
 * @param tests the number of tests, including those that were skipped or failed
 */
public record ClassResult(String name, double seconds, int tests, List<Skip> skips, List<Failure> failures) {
    /** The depth of a report's file below the checkout, for a module such as {@code connectors/s3}. */
    private static final int REPORT_DEPTH = 5;

    /** A test that did not run. */
    public record Skip(String testClass, String reason) {}

    /** A test that failed, with the stack trace of its exception. */
    public record Failure(String test, String trace) {}

    /** Reads the results of the modules in a folder, except those that an earlier build has left behind. */
    static List<ClassResult> readAll(Path folder, Instant buildStart) throws IOException {
        var results = new ArrayList<ClassResult>();
        try (var files = Files.find(
                folder,
                REPORT_DEPTH,
                (file, attributes) ->
                        file.endsWith(Path.of("target", "surefire-reports").resolve(file.getFileName()))
                                && file.getFileName().toString().matches("TEST-.*\\.xml")
                                && !attributes.lastModifiedTime().toInstant().isBefore(buildStart))) {
            for (var file : files.sorted().toList()) {
                results.add(read(file));
            }
        }
        return results;
    }

    private static ClassResult read(Path file) throws IOException {
        var suite = parse(file);
        var cases = children(suite, "testcase");
        var skips = new ArrayList<Skip>();
        var failures = new ArrayList<Failure>();
        for (var test : cases) {
            var testClass = test.getAttribute("classname");
            children(test, "skipped").forEach(skip -> skips.add(new Skip(testClass, reason(skip))));
            Stream.concat(children(test, "failure").stream(), children(test, "error").stream())
                    .findFirst()
                    .ifPresent(failure -> failures.add(
                            new Failure(testClass + "#" + test.getAttribute("name"), failure.getTextContent())));
        }
        var seconds = Double.parseDouble(suite.getAttribute("time"));
        return new ClassResult(suite.getAttribute("name"), seconds, cases.size(), skips, failures);
    }

    /** A disabled test has its reason in an attribute. An aborted one may have only the stack trace of its exception. */
    private static String reason(Element skip) {
        return Optional.of(skip.getAttribute("message"))
                .filter(message -> !message.isBlank())
                .or(() -> skip.getTextContent().strip().lines().findFirst())
                .orElse("no reason was given")
                .replaceFirst("^([\\w.]+Exception: )?(Assumption failed: )?", "");
    }

    private static Element parse(Path file) throws IOException {
        try {
            return DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(file.toFile())
                    .getDocumentElement();
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException("cannot read the test report " + file, e);
        }
    }

    private static List<Element> children(Element parent, String tag) {
        var nodes = parent.getElementsByTagName(tag);
        return IntStream.range(0, nodes.getLength())
                .mapToObj(index -> (Element) nodes.item(index))
                .toList();
    }
}
