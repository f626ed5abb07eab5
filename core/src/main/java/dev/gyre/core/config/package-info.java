/**
 * The settings of nodes, replicas and jobs. {@link dev.gyre.core.config.Setting} declares each of them once, and the code
 * that a setting concerns reads it from the node's {@link dev.gyre.core.config.SettingValues}.
 */
@NullMarked
package dev.gyre.core.config;

import org.jspecify.annotations.NullMarked;
