/**
 * Reads EDN, Clojure's data notation, in which Jepsen writes histories. The code is deterministic. It depends on
 * {@code json} and {@code text}.
 */
package dev.gyre.workloads.edn;
