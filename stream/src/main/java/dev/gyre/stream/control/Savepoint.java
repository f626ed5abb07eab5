package dev.gyre.stream.control;

/**
 * A copy of a committed snapshot, in a folder of its own. It belongs to no job: any number may start from it, and none deletes it.
 *
 * @param folder an absolute path
 * @param groups how many key groups its job has
 */
public record Savepoint(String folder, int groups, CommittedSnapshot snapshot) {}
