package dev.gyre.net.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.codec.Json;
import dev.gyre.net.Address;
import dev.gyre.net.client.MemberList.Member;
import dev.gyre.net.gateway.ClientProtocol;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AddressBookTest {
    private static List<Member> members(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(i -> new Member("n" + i, new Address("kv-" + i, 7000)))
                .toList();
    }

    @Test
    void oldestLearnedAddressesMakeRoomWhileGivenOnesStay() {
        var book = new AddressBook(List.of(new Address("kv-0", 7000)));
        assertThat(book.add(members(0, ClientProtocol.MAX_MEMBERS))).isEmpty();
        assertThat(book.add(members(100, 103)))
                .extracting(target -> target.memberId)
                .containsExactly("n1", "n2");
        assertThat(book.retain(members(101, 102))).hasSize(ClientProtocol.MAX_MEMBERS - 1);
        assertThat(book.targets().map(target -> target.address.host())).containsExactly("kv-0", "kv-101");
    }

    @Test
    void unusableAddressesAreNotLearned() throws IOException {
        var message = Json.MAPPER.readTree("""
                {"src":"n0","body":{"members":{"n0":"localhost:1","n1":"kv-1:7000","n2":"0.0.0.0:1","n3":"kv","n4":[]}}}
                """);
        var otherMachine = InetAddress.getByAddress(new byte[] {(byte) 192, 0, 2, 1});
        assertThat(MemberList.parse(message, otherMachine)).isEqualTo(new MemberList(members(1, 2), true));
    }
}
