package dev.gyre.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The manual is true where a build can tell: its code is compiled, its links lead somewhere, what it names exists.
 *
 * <p>A block of Java names the file in which its lines stand. A line {@code // …} in it stands for lines that are left out.
 */
class DocumentsTest {
    private static final String README = "README.org";
    private static final String LEFT_OUT = "// …";

    /** A project that {@code .ci/outside/run} makes of blocks of the README, and builds. */
    private static final String OUTSIDE = "my-node/";

    /** What is built there need not be in the sources. */
    private static final Pattern OUTSIDE_CODE = Pattern.compile(
            "#\\+begin_src \\w+ :tangle my-node/.*?#\\+end_src|<!-- my-node/\\S+ -->\n```.*?```", Pattern.DOTALL);

    private static final Pattern JAVA = Pattern.compile("^(?:```|#\\+begin_src )java", Pattern.MULTILINE);
    private static final Pattern ORG_CODE =
            Pattern.compile("#\\+begin_src java :tangle (\\S+)\n(.*?)#\\+end_src", Pattern.DOTALL);
    private static final Pattern MARKDOWN_CODE = Pattern.compile("<!-- (\\S+) -->\n```java\n(.*?)```", Pattern.DOTALL);
    private static final Pattern JAVADOC_CODE = Pattern.compile("<pre>\\{@code\n(.*?) \\* }</pre>", Pattern.DOTALL);

    private static final Pattern ORG_LINK = Pattern.compile("\\[\\[file:([^]#]+)()]");
    private static final Pattern MARKDOWN_LINK = Pattern.compile("]\\(([^):# ]*)#?([^): ]*)\\)");
    private static final Pattern HEADING = Pattern.compile("^#+ (.*)$", Pattern.MULTILINE);
    private static final Pattern PAGE = Pattern.compile("docs/[\\w./-]+\\.md");

    /** Names in camel case that are no options of a program, and those that are called, except in PromQL. */
    private static final Pattern NAME =
            Pattern.compile("(?<![-+\"])\\b(?:[A-Z][a-z0-9]+){2,}\\b|(?<=[.`= (])[a-z][a-zA-Z0-9]+(?=\\((?!gyre_))");

    private static final Pattern WORD = Pattern.compile("\\w+");

    private static List<Path> pages() throws IOException {
        try (var files = Files.walk(Project.file("docs"))) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    private static List<Path> documents() throws IOException {
        return Stream.concat(
                        Stream.of(
                                        README,
                                        "ARCHITECTURE.md",
                                        "HACKING.md",
                                        "connectors/kafka/README.org",
                                        "connectors/jdbc/README.org",
                                        "connectors/flink/README.org")
                                .map(Project::file),
                        pages().stream())
                .toList();
    }

    /** The code of a file, without comments and indentation. */
    private static List<String> code(List<String> lines) {
        return lines.stream()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("/**") && !line.startsWith("*"))
                .toList();
    }

    /** Whether lines stand in a source, in their order, with others between them only where some are left out. */
    private static boolean stands(List<String> shown, List<String> source) {
        int end = shown.indexOf(LEFT_OUT);
        var piece = end < 0 ? shown : shown.subList(0, end);
        int at = Collections.indexOfSubList(source, piece);
        return at >= 0
                && (end < 0
                        || stands(
                                shown.subList(end + 1, shown.size()),
                                source.subList(at + piece.size(), source.size())));
    }

    @Test
    void codeStandsInTheFileThatItNames() throws IOException {
        for (var document : documents()) {
            var text = Files.readString(document);
            var blocks = Stream.of(ORG_CODE, MARKDOWN_CODE)
                    .flatMap(pattern -> pattern.matcher(text).results())
                    .toList();
            assertThat(blocks)
                    .as("blocks of Java in %s that name a file", Project.name(document))
                    .hasSize((int) JAVA.matcher(text).results().count());
            for (var block : blocks) {
                if (block.group(1).startsWith(OUTSIDE)) {
                    continue;
                }
                var source = code(Files.readAllLines(Project.file(block.group(1))));
                assertThat(stands(code(block.group(2).lines().toList()), source))
                        .as("%s shows lines of %s:%n%s", Project.name(document), block.group(1), block.group(2))
                        .isTrue();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "core/src/%s/java/dev/gyre/core/simulation/, SimulationPageTest.java, 6",
        "raft/src/%s/java/dev/gyre/raft/replicated/, ReplicatedPageTest.java, 1"
    })
    void codeOfAPackagesPageStandsInItsTest(String folder, String test, int count) throws IOException {
        var page = Files.readString(Project.file(folder.formatted("main") + "package-info.java"));
        var source = code(Files.readAllLines(Project.file(folder.formatted("test") + test)));
        var blocks = JAVADOC_CODE.matcher(page).results().toList();
        assertThat(blocks).hasSize(count);
        for (var block : blocks) {
            var shown = block.group(1)
                    .lines()
                    .map(line -> line.replaceFirst("^ \\* ?", ""))
                    .toList();
            assertThat(stands(code(shown), source))
                    .as("the lines shown:%n%s", String.join("\n", shown))
                    .isTrue();
        }
    }

    /** As the web pages of a repository name the heading in a link. */
    private static String anchor(String heading) {
        return heading.toLowerCase(Locale.ROOT)
                .replaceAll("[^\\p{L}\\p{N} _-]", "")
                .replace(' ', '-');
    }

    private static boolean leads(Path document, MatchResult link) throws IOException {
        var target = link.group(1).isEmpty() ? document : document.resolveSibling(link.group(1));
        return Files.exists(target)
                && (link.group(2).isEmpty()
                        || HEADING.matcher(Files.readString(target))
                                .results()
                                .anyMatch(heading -> anchor(heading.group(1)).equals(link.group(2))));
    }

    @Test
    void linksLeadToFilesAndHeadings() throws IOException {
        List<String> broken = new ArrayList<>();
        for (var document : documents()) {
            var text = Files.readString(document);
            for (var pattern : List.of(ORG_LINK, MARKDOWN_LINK)) {
                for (var link : pattern.matcher(text).results().toList()) {
                    if (!leads(document, link)) {
                        broken.add(Project.name(document) + " -> " + link.group());
                    }
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    /** So a class or method that gets another name gets it in the manual too. */
    @Test
    void namesOfClassesAndMethodsAreInTheSources() throws IOException {
        Set<String> known = new HashSet<>();
        for (var source : Project.sources()) {
            WORD.matcher(Files.readString(source))
                    .results()
                    .map(MatchResult::group)
                    .forEach(known::add);
        }
        Set<String> unknown = new TreeSet<>();
        for (var document : documents()) {
            NAME.matcher(OUTSIDE_CODE.matcher(Files.readString(document)).replaceAll(""))
                    .results()
                    .map(MatchResult::group)
                    .filter(name -> !known.contains(name))
                    .forEach(name -> unknown.add(Project.name(document) + ": " + name));
        }
        assertThat(unknown).isEmpty();
    }

    @Test
    void commentsReferToPagesThatExist() throws IOException {
        List<String> broken = new ArrayList<>();
        for (var source : Project.sources()) {
            PAGE.matcher(Files.readString(source))
                    .results()
                    .map(MatchResult::group)
                    .filter(page -> !Files.exists(Project.file(page)))
                    .forEach(page -> broken.add(Project.name(source) + " -> " + page));
        }
        assertThat(broken).isEmpty();
    }
}
