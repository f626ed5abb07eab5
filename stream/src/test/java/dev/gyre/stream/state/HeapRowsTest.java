package dev.gyre.stream.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.exchange.KeyHash;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Compares rows with a plain map, before and after their values are packed. */
class HeapRowsTest {
    /** Returns a value of any kind. Those of one number have equal hashes, or equal bits, or equal low bytes. */
    private static Object valueOf(int number, Random random) {
        return switch (random.nextInt(10)) {
            case 0 -> Long.valueOf(number);
            case 1 -> Integer.valueOf(number);
            case 2 -> Double.valueOf(Double.longBitsToDouble(number));
            case 3 -> Long.valueOf(Long.MIN_VALUE + number);
            case 4 -> "Aa" + number;
            case 5 -> "BB" + number;
            case 6 -> "\u00e9" + number;
            case 7 -> "\u01e9" + number;
            case 8 -> "x".repeat(number % (PackedCells.MAX_TEXT_LENGTH + 3));
            default -> List.of(number);
        };
    }

    @Test
    @Sweep
    void rowsEqualAPlainMapWhileTheyGrowAndShrink() {
        Seeds.of(30, 300).forEachRandom(random -> {
            int width = random.nextInt(10) == 0 ? StoreLayout.MAX_COLUMNS : 1 + random.nextInt(4);
            var rows = new HeapRows(width);
            var model = new HashMap<Object, @Nullable Object[]>();
            var keys = IntStream.range(0, 1 + random.nextInt(16 * HeapRows.PACKED_FROM_ROWS))
                    .mapToObj(step -> valueOf(random.nextInt(100), random))
                    .toList();
            for (int percentRemoved : List.of(10, 97, 30)) {
                for (int step = 0; step < 4 * keys.size(); step++) {
                    var key = keys.get(random.nextInt(keys.size()));
                    int row = rows.find(key, KeyHash.of(key));
                    assertThat(row != HeapRows.ABSENT).isEqualTo(model.containsKey(key));
                    if (random.nextInt(100) >= percentRemoved) {
                        int column = random.nextInt(width);
                        var value = random.nextInt(5) == 0 ? null : valueOf(random.nextInt(100), random);
                        rows.set(row == HeapRows.ABSENT ? rows.add(key, KeyHash.of(key)) : row, column, value);
                        model.computeIfAbsent(key, absent -> new Object[width])[column] = value;
                    } else if (model.remove(key) != null) {
                        IntStream.range(0, width).forEach(column -> rows.set(row, column, null));
                        rows.remove(row);
                    }
                }
                var expected = new HashMap<Object, List<@Nullable Object>>();
                model.forEach((key, cells) -> expected.put(key, Arrays.asList(cells)));
                assertThat(contents(rows, width)).isEqualTo(expected);
            }
        });
    }

    private static Map<Object, List<@Nullable Object>> contents(HeapRows rows, int width) {
        var all = new HashMap<Object, List<@Nullable Object>>();
        for (int row = rows.next(0); row != HeapRows.ABSENT; row = rows.next(row + 1)) {
            var cells = new ArrayList<@Nullable Object>();
            for (int column = 0; column < width; column++) {
                cells.add(rows.get(row, column));
                assertThat(rows.has(row, column)).isEqualTo(cells.getLast() != null);
            }
            all.put(rows.key(row), cells);
        }
        return all;
    }

    @Test
    void manyRowsReleaseTheObjectsOfShortTextsButKeepMutableValues() {
        var rows = new HeapRows(2);
        var key = "first";
        var text = "text";
        var mutable = new ArrayList<>();
        int row = rows.add(key, KeyHash.of(key));
        rows.set(row, 0, text);
        rows.set(row, 1, mutable);
        assertThat(rows.key(row)).isSameAs(key);

        for (long other = 0; other < HeapRows.PACKED_FROM_ROWS; other++) {
            rows.add(other, KeyHash.of(other));
        }

        assertThat(rows.key(row)).isEqualTo(key).isNotSameAs(key);
        assertThat(rows.get(row, 0)).isEqualTo(text).isNotSameAs(text);
        assertThat(rows.get(row, 1)).isSameAs(mutable);
    }
}
