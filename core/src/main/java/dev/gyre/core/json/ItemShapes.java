package dev.gyre.core.json;

import java.util.Collections;
import java.util.Iterator;

/** The shapes of a container's items, one by one. */
final class ItemShapes {
    private final Iterator<Shape.Run> runs;
    private Shape current = Shape.PLAIN;
    private int left;

    ItemShapes(Shape container) {
        runs = container.items() == null
                ? Collections.emptyIterator()
                : container.items().iterator();
    }

    Shape next() {
        if (left == 0 && runs.hasNext()) {
            var run = runs.next();
            current = run.shape();
            left = run.count();
        }
        if (left <= 0) {
            return Shape.PLAIN;
        }
        left--;
        return current;
    }
}
