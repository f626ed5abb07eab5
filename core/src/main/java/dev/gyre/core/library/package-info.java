/** The jars of a program, and the refusal of libraries that it has selected in too old a version. */
@NullMarked
package dev.gyre.core.library;

import org.jspecify.annotations.NullMarked;
