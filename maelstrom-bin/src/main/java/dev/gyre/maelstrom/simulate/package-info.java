/** Finds the code that simulated nodes run: an example by its name, or the user's service on a class path. */
package dev.gyre.maelstrom.simulate;
