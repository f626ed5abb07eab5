/** Tests of the settings of nodes, replicas and jobs, which need all modules. */
@NullMarked
package dev.gyre.settings;

import org.jspecify.annotations.NullMarked;
