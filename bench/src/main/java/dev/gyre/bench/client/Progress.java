package dev.gyre.bench.client;

import java.util.List;

/**
 * The positions of a cluster's servers.
 *
 * @param term the highest term of any server
 * @param lastIndex the highest index in any server's log
 * @param snapshotIndexes the index of each server's latest snapshot; empty if the system keeps its state on disk
 */
public record Progress(long term, long lastIndex, List<Long> snapshotIndexes) {}
