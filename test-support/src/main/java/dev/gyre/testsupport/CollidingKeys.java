package dev.gyre.testsupport;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Generates keys that have the same hash in the symbol table of Jackson's byte parsers. */
public final class CollidingKeys {
    private CollidingKeys() {}

    /** Returns a map with the given number of such keys, which must be at most 40,320. */
    public static Map<String, Integer> map(int size, Random random) {
        // Beyond its first three groups of four bytes, the hash of a key does not depend on the order of the groups.
        var groups = new ArrayList<>(List.of("aaaa", "bbbb", "cccc", "dddd", "eeee", "ffff", "gggg", "hhhh"));
        var map = new LinkedHashMap<String, Integer>();
        while (map.size() < size) {
            Collections.shuffle(groups, random);
            map.put("same-prefix-" + String.join("", groups), 1);
        }
        return map;
    }
}
