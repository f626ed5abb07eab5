/** The benchmark of change capture from PostgreSQL, against Debezium's embedded engine. */
@NullMarked
package dev.gyre.bench.capture;

import org.jspecify.annotations.NullMarked;
