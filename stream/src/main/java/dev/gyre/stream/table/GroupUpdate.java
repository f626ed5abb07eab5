package dev.gyre.stream.table;

/** An input of a {@link GroupFold}: the change of one row, or the net effect of several. */
public sealed interface GroupUpdate permits GroupChange, GroupDelta {}
