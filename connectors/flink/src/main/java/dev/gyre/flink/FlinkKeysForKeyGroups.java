package dev.gyre.flink;

import java.util.Arrays;
import org.apache.flink.runtime.state.KeyGroupRangeAssignment;

/** The number that stands for each key group of ours as a key of Flink's. Flink hashes keys to find their key groups, so these are numbers whose hashes lead to the right ones. */
final class FlinkKeysForKeyGroups {
    private static final int NONE = -1;

    private FlinkKeysForKeyGroups() {}

    /**
     * The keys by group: of each group the least number that Flink has in its key group of the same number.
     *
     * @param groups how many there are, of Flink's as of ours
     */
    static int[] of(int groups) {
        int[] keys = new int[groups];
        Arrays.fill(keys, NONE);
        int missing = groups;
        for (int key = 0; missing > 0; key++) {
            int group = KeyGroupRangeAssignment.assignToKeyGroup(key, groups);
            if (keys[group] == NONE) {
                keys[group] = key;
                missing--;
            }
        }
        return keys;
    }
}
