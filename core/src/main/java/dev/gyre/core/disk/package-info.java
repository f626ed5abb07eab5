/** Durable changes to folders, and the classification of the errors that file systems report. */
@NullMarked
package dev.gyre.core.disk;

import org.jspecify.annotations.NullMarked;
