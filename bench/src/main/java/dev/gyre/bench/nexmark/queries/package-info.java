/**
 * The queries q0 to q22 of the <a href="https://github.com/nexmark/nexmark">Nexmark suite</a>, as Gyre jobs. They also
 * serve as examples of the API. {@link dev.gyre.bench.nexmark.queries.Query} lists them.
 *
 * <p>Where the suite leaves the order of equal rows open, these queries break the tie, so that each has only one correct
 * result. Results of windows include the start of their window.
 */
@NullMarked
package dev.gyre.bench.nexmark.queries;

import org.jspecify.annotations.NullMarked;
