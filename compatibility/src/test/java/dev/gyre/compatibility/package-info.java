/**
 * Tests of compatibility with releases: their stored data opens, programs written against them compile and link, and
 * their nodes form a cluster with the current ones. {@link dev.gyre.compatibility.MakeRelease} writes the stored data,
 * mostly with the programs in {@code com.example.v1} and its successors.
 */
package dev.gyre.compatibility;
