/** The JSON parser and writer for all messages and files of the workbench. It depends only on Jackson. */
package dev.gyre.workloads.json;
