package dev.gyre.stream.window;

import dev.gyre.stream.operator.LatePolicy;
import dev.gyre.stream.window.EventTimeOperator.Readers;
import dev.gyre.stream.window.EventTimeOperator.Settings;
import java.util.List;
import java.util.Set;

/** The settings of event-time operators that are tested outside of a job. */
public final class WindowSettings {
    private WindowSettings() {}

    /** Returns the settings of an operator that preserves the order of records, emits all updates, and may drop late records. */
    public static Settings of(String name, long lateness, boolean keepsLate) {
        var policies = List.of(LatePolicy.ACCEPT, LatePolicy.ACCEPT);
        return new Settings(
                name, lateness, keepsLate ? Set.of(0, 1) : Set.of(), policies, false, () -> Readers.NO_WINDOWS);
    }
}
