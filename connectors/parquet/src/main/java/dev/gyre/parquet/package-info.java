/** Records as Parquet files. Start with {@link dev.gyre.parquet.Parquet}. */
@NullMarked
package dev.gyre.parquet;

import org.jspecify.annotations.NullMarked;
