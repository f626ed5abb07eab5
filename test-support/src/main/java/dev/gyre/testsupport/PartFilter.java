package dev.gyre.testsupport;

import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * A filter that selects the tests of a {@link Part}. The name of a test method decides its part, except that a
 * {@link Divided} sweep runs in all parts.
 */
public final class PartFilter implements PostDiscoveryFilter {
    private final Part part;

    /** Creates the filter that the system property asks for. JUnit calls this. */
    public PartFilter() {
        this(Part.parse(System.getProperty(Part.PROPERTY)));
    }

    PartFilter(Part part) {
        this.part = part;
    }

    @Override
    public FilterResult apply(TestDescriptor test) {
        return FilterResult.includedIf(!(test.getSource().orElse(null) instanceof MethodSource method)
                || test.getTags().contains(TestTag.create(SeedDivider.TAG))
                || part.includes(method.getClassName() + "#" + method.getMethodName()));
    }
}
