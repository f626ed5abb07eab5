/** The benchmark of one link over loopback TCP. */
@NullMarked
package dev.gyre.bench.net;

import org.jspecify.annotations.NullMarked;
