/** Pieces of text that messages, reports and pictures share. Pure and deterministic; depends on nothing. */
package dev.gyre.maelstrom.text;
