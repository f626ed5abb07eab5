/**
 * The rules by which records are read from and written to formats that have schemas. A {@link dev.gyre.formats.mapping.DataType}
 * describes a Java type, a {@link dev.gyre.formats.mapping.Layout} describes a schema, and {@link dev.gyre.formats.mapping.Mapping}
 * converts between the values of the two.
 */
@NullMarked
package dev.gyre.formats.mapping;

import org.jspecify.annotations.NullMarked;
