/** The rule by which the components of records are matched to columns and fields in all formats. */
@NullMarked
package dev.gyre.formats.names;

import org.jspecify.annotations.NullMarked;
