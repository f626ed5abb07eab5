/** The accounting of records that have failed, which operators and sinks share. */
@NullMarked
package dev.gyre.stream.errors;

import org.jspecify.annotations.NullMarked;
