/**
 * Internal. The implementation of the file sources and sinks of {@link dev.gyre.stream.io}.
 *
 * <p>Files in a folder may grow and be renamed. {@link dev.gyre.stream.files.FileSourcePartition} follows such a file
 * through its rotations, and {@link dev.gyre.stream.files.FolderParts} publishes output by renaming it.
 *
 * <p>Files in a {@link dev.gyre.stream.files.FileStore}, such as a bucket, appear whole and never change.
 * {@link dev.gyre.stream.files.StagedParts} writes them exactly once, and {@link dev.gyre.stream.files.StoreReader}
 * reads them. Their requests run on background threads.
 */
@NullMarked
package dev.gyre.stream.files;

import org.jspecify.annotations.NullMarked;
