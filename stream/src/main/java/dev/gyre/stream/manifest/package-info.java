/**
 * Internal: what a snapshot depends on, and whether a changed program can resume from it.
 *
 * <p>Each named operator makes a {@link dev.gyre.stream.manifest.Declaration}. Together they form the
 * {@link dev.gyre.stream.manifest.Program}, whose {@link dev.gyre.stream.manifest.Manifest} is stored in every snapshot.
 * {@link dev.gyre.stream.manifest.Compatibility} compares a stored manifest with the running program. Nothing here
 * performs I/O, so every runtime reaches the same verdict.
 */
package dev.gyre.stream.manifest;
