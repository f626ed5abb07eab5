/** The certificates and tokens that protect a job's nodes. */
@NullMarked
package dev.gyre.operator.security;

import org.jspecify.annotations.NullMarked;
