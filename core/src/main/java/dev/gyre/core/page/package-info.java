/** Internal: the live page, which nodes and the servers of local jobs both serve, and its guard against other sites. */
package dev.gyre.core.page;
