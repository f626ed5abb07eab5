package dev.gyre.compatibility;

import dev.gyre.testsupport.Soak;

/** Runs the tests of {@link StoredTest} with the data of the versions between releases. */
@Soak
@Stored.From(Sample.Kind.BETWEEN_RELEASES)
class UnreleasedStoredTest extends StoredTest {}
