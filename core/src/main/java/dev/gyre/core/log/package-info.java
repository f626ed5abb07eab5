/**
 * Internal. The escaping and bounding of text that enters a log, a problem or a terminal. The package is exported only to Gyre's
 * own modules.
 */
package dev.gyre.core.log;
