/**
 * Examples: tables that change over time. See {@link dev.gyre.examples.tables.Enrichment} and
 * {@link dev.gyre.examples.tables.Leaderboard}.
 */
package dev.gyre.examples.tables;
