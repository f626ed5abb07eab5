/** The refusal of libraries that an application has selected in too old a version. */
@NullMarked
package dev.gyre.core.library;

import org.jspecify.annotations.NullMarked;
