package dev.gyre.stream.control;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.control.ControlEntry.PartitionsFound;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests that an image of the control state tells the partitions of a source's first listing from later ones. */
class FirstListingTest {
    /** A job that has finished partition "a" and reads "b", as release c6f5d1cb encodes it. */
    private static final String RELEASED_IMAGE = """
            {"type":"control_image","groups":8,"phase":"RUNNING","generation":1,"lastVersion":1,"lastSnapshot":0,
             "sets":[{"version":1,"workers":[0]}],"snapshot":null,"rescaling":null,"committed":[],
             "workers":[{"worker":0,"incarnation":5,"lost":false}],
             "sources":[{"source":"in","closed":false,"partitions":[{"partition":"b","owner":0,"finished":false},
               {"partition":"a","owner":-2147483648,"finished":true}]}],
             "requests":[],"reopenedAt":0}""";

    private static ControlState restore(byte[] image) {
        var state = new ControlState(8);
        state.restore(image);
        return state;
    }

    private static List<String> discoveredLater(ControlState state, String source) {
        return state.knownPartitions(source).stream()
                .filter(name -> state.isDiscoveredLater(new PartitionId(source, name)))
                .toList();
    }

    @Test
    void partitionsOfAReleasedImageAreItsFirstListing() {
        var state = restore(RELEASED_IMAGE.getBytes(UTF_8));
        assertThat(state.partitions()).containsExactly(new PartitionOwner(new PartitionId("in", "b"), 0));
        assertThat(state.finishedPartitions()).containsExactly(new PartitionId("in", "a"));
        state.apply(new PartitionsFound("in", List.of("c"), false));
        assertThat(discoveredLater(restore(state.encode()), "in")).containsExactly("c");
    }

    @Test
    void firstListingContinuesAfterAnImageBetweenItsEntries() {
        var state = restore(RELEASED_IMAGE.getBytes(UTF_8));
        var full = IntStream.range(0, SourcePartitionTable.MAX_PER_ENTRY)
                .mapToObj(i -> "p" + i)
                .toList();
        state.apply(new PartitionsFound("many", full, false));
        state = restore(state.encode());
        state.apply(new PartitionsFound("many", List.of("rest"), false));
        state.apply(new PartitionsFound("many", List.of("new"), false));
        assertThat(discoveredLater(state, "many")).containsExactly("new");
    }
}
