package dev.gyre.testsupport;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * A filter that divides the tests among several runs: {@code -Dgyre.part=2/8} selects the second of eight parts. The
 * name of a test method decides its part, so the parts together run each test exactly once.
 */
public final class PartFilter implements PostDiscoveryFilter {
    private static final String PROPERTY = "gyre.part";
    private static final Pattern PART = Pattern.compile("([1-9]\\d{0,3})/([1-9]\\d{0,3})");

    private final int part;
    private final int parts;

    /** Creates the filter that the system property asks for. JUnit calls this. */
    public PartFilter() {
        this(System.getProperty(PROPERTY));
    }

    PartFilter(@Nullable String setting) {
        var match = PART.matcher(setting == null ? "1/1" : setting);
        if (!match.matches() || Integer.parseInt(match.group(1)) > Integer.parseInt(match.group(2))) {
            throw new IllegalArgumentException(
                    "-D" + PROPERTY + " is \"" + setting + "\"; set it to a part and the number of parts, such as 2/8");
        }
        part = Integer.parseInt(match.group(1));
        parts = Integer.parseInt(match.group(2));
    }

    @Override
    public FilterResult apply(TestDescriptor test) {
        return FilterResult.includedIf(!(test.getSource().orElse(null) instanceof MethodSource method)
                || includes(method.getClassName() + "#" + method.getMethodName()));
    }

    boolean includes(String test) {
        return Math.floorMod(test.hashCode(), parts) == part - 1;
    }
}
