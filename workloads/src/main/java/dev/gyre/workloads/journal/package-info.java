/**
 * The journal of a run, which records every message that the network accepted, delivered or dropped, in order. The file
 * format is deterministic: the same entries give the same bytes.
 */
package dev.gyre.workloads.journal;
