package dev.gyre.core.json;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;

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

    /** Joins the shapes of items into runs. */
    static final class Collector {
        private final List<Shape.Run> runs = new ArrayList<>();
        private Shape current = Shape.PLAIN;
        private int count;

        void add(Shape shape) {
            if (!shape.equals(current)) {
                if (count > 0) {
                    runs.add(new Shape.Run(count, current));
                }
                current = shape;
                count = 0;
            }
            count++;
        }

        /** Returns the runs up to the last one that is not plain. It must be called once. */
        List<Shape.Run> toRuns() {
            if (!current.isPlain()) {
                runs.add(new Shape.Run(count, current));
            }
            return runs;
        }
    }
}
