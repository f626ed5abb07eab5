package dev.gyre.compatibility;

import dev.gyre.testsupport.Slow;

/** Runs the tests of {@link StoredTest} with the data of the releases before the last one. */
@Slow
@Stored.From(Sample.Kind.EARLIER_RELEASE)
class EarlierReleasesStoredTest extends StoredTest {}
