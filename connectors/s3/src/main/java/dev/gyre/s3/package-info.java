/**
 * Snapshots and savepoints in Amazon S3 and compatible stores. With this artifact on the class path, a
 * {@link dev.gyre.stream.snapshot.SnapshotLocation} may be an {@code s3://} URL. {@link dev.gyre.s3.S3Buckets} is needed
 * only to configure the client in code. See {@code docs/reference/connectors/s3.md}.
 */
@NullMarked
package dev.gyre.s3;

import org.jspecify.annotations.NullMarked;
