/** Tests that Gyre leaves nothing behind in a JVM that loads applications as plug-ins. */
@NullMarked
package dev.gyre.unloading;

import org.jspecify.annotations.NullMarked;
