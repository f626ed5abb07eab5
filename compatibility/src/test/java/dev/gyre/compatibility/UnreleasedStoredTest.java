package dev.gyre.compatibility;

import dev.gyre.testsupport.ReleaseCheck;

/** Runs the tests of {@link StoredTest} with the data of the versions between releases. */
@ReleaseCheck
@Stored.From(Sample.Kind.BETWEEN_RELEASES)
class UnreleasedStoredTest extends StoredTest {}
