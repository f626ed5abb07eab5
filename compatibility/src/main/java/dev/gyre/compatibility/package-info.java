/**
 * Tests of compatibility with releases: their stored data opens, programs written against them compile and link, and
 * their nodes form a cluster with the current ones. {@code MakeRelease} writes the stored data,
 * mostly with the programs in {@code com.example.v1} and its successors.
 *
 * <p>This file is the only main source. Without one, the compiler would warn that the folder of main classes is missing.
 */
package dev.gyre.compatibility;
