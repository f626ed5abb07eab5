/**
 * The events of Nexmark, a benchmark that models an online auction, and their generator. The schema, the proportions, the
 * hot keys and the sizes of the fields are those of the <a href="https://github.com/nexmark/nexmark">Nexmark suite</a>.
 */
@NullMarked
package dev.gyre.bench.nexmark;

import org.jspecify.annotations.NullMarked;
