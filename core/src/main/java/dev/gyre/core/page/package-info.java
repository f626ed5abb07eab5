/** Internal: the live page, which nodes and the servers of local jobs both serve. */
package dev.gyre.core.page;
