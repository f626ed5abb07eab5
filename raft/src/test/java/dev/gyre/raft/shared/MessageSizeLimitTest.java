package dev.gyre.raft.shared;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.host.StdioHost;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.storage.EntryCodec;
import org.junit.jupiter.api.Test;

class MessageSizeLimitTest {
    @Test
    void settingsThatFitStayAsTheyAre() {
        var usual = RaftOptions.of(EntryCodec.bytes());
        assertThat(new MessageSizeLimit(StdioHost.MAX_LINE_BYTES).fit(usual)).isEqualTo(usual);
        assertThat(new MessageSizeLimit(Integer.MAX_VALUE).fit(usual)).isEqualTo(usual);
    }
}
