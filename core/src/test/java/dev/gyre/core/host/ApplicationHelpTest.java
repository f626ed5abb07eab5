package dev.gyre.core.host;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.kv.KvMessage;
import dev.gyre.core.kv.service.LinKvService;
import org.junit.jupiter.api.Test;

class ApplicationHelpTest {
    @Test
    void helpDescribesOnlyTheNetwork() {
        var application = Application.of(ServiceRole.of("store", KvMessage.class, LinKvService::new));

        assertThat(application.help())
                .contains("nodes: store0 store1 store2", "--data-dir")
                .doesNotContain("standard input");
    }
}
