package dev.gyre.replica.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.RpcError;
import dev.gyre.replica.Encoded;
import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.testsupport.EveryCommit;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonProtocolTest {
    private static Wire.InGroup envelope(String json) {
        return new Wire.InGroup("orders", new Encoded(json.replace('\'', '"')));
    }

    @Test
    @EveryCommit
    void unwrappingARequestBuildsNoTreeOfIt() {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        var large = envelope("{'command':[" + "{},".repeat(300_000) + "{'type':'watch'}],'type':'query'}");
        assertThat(JsonProtocol.unwrap(large)).isInstanceOf(ReplicaProtocol.Query.class); // loads the classes
        long before = threads.getCurrentThreadAllocatedBytes();

        var unused = JsonProtocol.unwrap(large);

        assertThat(threads.getCurrentThreadAllocatedBytes() - before)
                .isBetween(1L, 15L * large.request().json().length());
    }

    @ParameterizedTest
    @ValueSource(strings = {"[]", "7", "{}", "{'type':{'type':'open_session'}}"})
    void contentWithoutATypeIsMalformed(String json) {
        assertThatThrownBy(() -> JsonProtocol.unwrap(envelope(json)))
                .isInstanceOfSatisfying(
                        RpcError.class, error -> assertThat(error.code()).isEqualTo(ErrorCode.MALFORMED_REQUEST));
    }
}
