/**
 * Files that appear whole and never change, in a bucket or a folder. Neither appending nor renaming is needed, and all
 * requests run on background threads.
 *
 * <p>{@link dev.gyre.stream.store.StagedParts} writes such files exactly once, and
 * {@link dev.gyre.stream.store.StoreReader} reads them. Both use a {@link dev.gyre.stream.store.FileStore}.
 */
@NullMarked
package dev.gyre.stream.store;

import org.jspecify.annotations.NullMarked;
