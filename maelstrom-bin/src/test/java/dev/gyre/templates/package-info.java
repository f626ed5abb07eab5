/**
 * The nodes and simulation tests that {@code maelstrom new} writes, one subpackage per kind of node. The build also
 * packs these sources into the workbench's jar. They may use only what the generated {@code pom.xml} provides, and
 * refer to no other package of this module.
 */
@org.jspecify.annotations.NullMarked
package dev.gyre.templates;
