/** Who may send which message to the nodes that Gyre ships, checked through their real ports. */
@org.jspecify.annotations.NullMarked
package dev.gyre.access;
