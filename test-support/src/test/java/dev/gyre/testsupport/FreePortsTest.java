package dev.gyre.testsupport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

class FreePortsTest {
    @Test
    void portCanBeBoundAndIsNotReturnedAgain() throws IOException {
        int port = FreePorts.next();
        new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();

        assertThat(FreePorts.from(port)).isNotEqualTo(port);
    }
}
