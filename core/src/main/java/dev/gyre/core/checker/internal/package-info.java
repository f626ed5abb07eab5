/** What checkers of several packages share; not exported. Deterministic, and depends on nothing. */
package dev.gyre.core.checker.internal;
