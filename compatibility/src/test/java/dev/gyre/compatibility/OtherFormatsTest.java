package dev.gyre.compatibility;

import dev.gyre.testsupport.Slow;

/** Runs the tests of {@link StoredTest} with all the formats that it leaves out; see {@link Stored}. */
@Slow
class OtherFormatsTest extends StoredTest {}
