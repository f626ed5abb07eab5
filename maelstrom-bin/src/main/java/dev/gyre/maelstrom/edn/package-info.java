/**
 * Reads EDN, the notation of Clojure's data, in which Jepsen writes histories. Pure and deterministic, apart from what it is
 * given to read from. Depends on {@code json} and {@code text}.
 */
package dev.gyre.maelstrom.edn;
