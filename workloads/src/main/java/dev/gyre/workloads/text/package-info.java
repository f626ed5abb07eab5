/** Text formatting shared by messages and reports. This package has no dependencies. */
package dev.gyre.workloads.text;
