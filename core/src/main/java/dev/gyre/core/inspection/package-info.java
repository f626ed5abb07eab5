/** Finds the calls in a service's class files that a simulation cannot control. This package is internal. */
package dev.gyre.core.inspection;
