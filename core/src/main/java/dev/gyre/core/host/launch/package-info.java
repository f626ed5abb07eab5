/** The build step that gives a program a start script, with Gyre's JVM options and a trained cache. */
@NullMarked
package dev.gyre.core.host.launch;

import org.jspecify.annotations.NullMarked;
