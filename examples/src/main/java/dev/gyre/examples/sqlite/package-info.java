/** Example: {@link dev.gyre.examples.sqlite.SqliteStore}, a replicated key-value store that can exceed the heap. */
package dev.gyre.examples.sqlite;
