/**
 * Support for Gyre's own tests, which is not published.
 *
 * <p>{@link dev.gyre.testsupport.Effort} and {@link dev.gyre.testsupport.Seeds} decide how much work a test does. The
 * tags {@link dev.gyre.testsupport.Slow} and {@link dev.gyre.testsupport.ReleaseCheck} decide which builds run it, and {@link
 * dev.gyre.testsupport.Needs} names the external programs that it starts. {@link dev.gyre.testsupport.Mutation}
 * plants a bug, to show that a simulation detects it.
 */
@NullMarked
package dev.gyre.testsupport;

import org.jspecify.annotations.NullMarked;
