package dev.gyre.net.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.gyre.net.Address;
import io.netty.util.NetUtil;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerAddressesTest {
    private static final Address CONFIGURED = Address.parse("kv-1:7000");

    private final PeerAddresses addresses = new PeerAddresses(Optional.of(CONFIGURED));

    private boolean call(String source, String listening, String... advertised) {
        var hello = Hello.of(
                "gyre",
                "n1",
                1,
                Address.parse(listening),
                List.of(advertised).stream().findFirst().map(Address::parse));
        return addresses.connectedFrom(NetUtil.createInetAddressFromIpAddressString(source), hello);
    }

    private List<String> round() {
        var tried = new ArrayList<String>();
        addresses.startRound();
        for (var next = addresses.next(); next.isPresent(); next = addresses.next()) {
            tried.add(next.get().toString());
        }
        return tried;
    }

    private String best() {
        return addresses.best().orElseThrow().toString();
    }

    @Test
    void givenAddressesAreTriedBeforeThoseOfTheCall() {
        addresses.publish(Address.parse("published:1"));
        addresses.introduce(Address.parse("introduced:1"), false);
        call("10.0.0.1", "10.0.0.2:7000", "advertised:1");

        assertThat(round())
                .containsExactly(
                        "introduced:1", "published:1", "kv-1:7000", "advertised:1", "10.0.0.2:7000", "10.0.0.1:7000");
        assertThat(best()).isEqualTo("advertised:1");
    }

    @Test
    void configuredAddressThatWorksStaysFirst() {
        addresses.worked(CONFIGURED);
        addresses.publish(Address.parse("published:1"));
        call("10.0.0.1", "0.0.0.0:7000");

        assertThat(round()).containsExactly("kv-1:7000", "published:1", "10.0.0.1:7000");
    }

    @Test
    void peerThatHasMovedIsTriedAtItsNewAddressAndKeepsItsName() {
        assertThat(call("10.0.0.1", "0.0.0.0:7000")).isFalse();
        addresses.worked(CONFIGURED);

        assertThat(call("10.0.0.9", "0.0.0.0:7000")).isTrue();

        assertThat(round()).containsExactly("10.0.0.9:7000", "kv-1:7000");
        assertThat(best()).isEqualTo("kv-1:7000");
    }

    @Test
    void storedAddressIsReplacedOnlyOnceItHasFailed() {
        var stored = Address.parse("10.0.0.1:7000");
        addresses.publish(stored);
        call("10.0.0.2", "0.0.0.0:7001");
        assertThat(best()).isEqualTo("10.0.0.1:7000");

        addresses.failed(stored);
        addresses.failed(CONFIGURED);
        addresses.worked(Address.parse("10.0.0.2:7001"));

        assertThat(best()).isEqualTo("10.0.0.2:7001");
    }

    @Test
    void addressOfAMemberIsReplacedOnlyByOneThatHasWorked() {
        var next = Address.parse("kv-2:7000");
        addresses.publish(CONFIGURED);
        addresses.worked(CONFIGURED);

        addresses.introduce(next, true);
        addresses.introduce(CONFIGURED, true);
        assertThat(addresses.pollUntried()).contains(next);
        assertThat(addresses.pollUntried()).isEmpty();
        assertThat(best()).isEqualTo("kv-1:7000");

        addresses.worked(next);
        assertThat(best()).isEqualTo("kv-2:7000");
    }

    @Test
    void loopbackAddressOfAnotherMachineIsIgnored() {
        call("10.0.0.1", "127.0.0.1:7000", "localhost:7000");

        assertThat(round()).containsExactly("kv-1:7000", "10.0.0.1:7000");
        assertThat(best()).isEqualTo("kv-1:7000");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0:7000", "[::]:7000", "kv-1:0", "kv-1", "two words:7000", "a\nb:7000"})
    void addressThatNobodyCanConnectToIsRefused(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> PeerAddresses.parse(text));
    }
}
