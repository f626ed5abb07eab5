/** The bridges between a single-threaded node or client and the threads of an application. */
@NullMarked
package dev.gyre.replica.thread;

import org.jspecify.annotations.NullMarked;
