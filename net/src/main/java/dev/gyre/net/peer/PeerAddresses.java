package dev.gyre.net.peer;

import dev.gyre.net.Address;
import dev.gyre.net.channel.Addresses;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The addresses at which one peer may be listening, and the order in which to try them. Not thread-safe.
 *
 * <p>Some addresses are <em>given</em> to this node: introduced, published or configured. The others come from the
 * peer's own connection: the address it advertises, the one it listens at, and the one it connects from. A round of
 * attempts starts with the address that worked last, and then tries all others in the order just named. Trying a stale
 * address is safe because both sides check each other's id.
 *
 * <p>An introduced address may be mistyped. It is therefore {@linkplain #pollUntried tried} even if another one works, and
 * replaces the address of a member only after the member has answered there.
 */
final class PeerAddresses {
    /**
     * More than a peer has addresses at one time, so that an old one is still known to fail if it is published again.
     */
    private static final int MAX_FAILED = 16;

    private final @Nullable Address configured;
    private @Nullable Address introduced;
    private @Nullable Address published;
    private @Nullable Address advertised;
    private @Nullable Address listening;
    private @Nullable Address observed;

    /** The introduced address, until it has been tried. */
    private @Nullable Address untried;

    /** The introduced address, while it must not be offered to other nodes. */
    private @Nullable Address unproven;

    /** The address that worked last, or the one to which the peer has moved since. */
    private @Nullable Address current;

    private final Set<Address> triedInRound = new HashSet<>();
    private final SequencedSet<Address> failed = new LinkedHashSet<>();

    PeerAddresses(Optional<Address> configured) {
        this.configured = configured.orElse(null);
    }

    /**
     * Parses an address that other nodes are to connect to.
     *
     * @throws IllegalArgumentException if it is malformed, is a wildcard or has port 0
     */
    static Address parse(String text) {
        var address = Address.parse(text);
        if (!Addresses.isConnectable(address)) {
            throw new IllegalArgumentException("other nodes cannot connect to \"" + text
                    + "\": give the host name or IP address of the node's machine, and the port that it listens at");
        }
        return address;
    }

    /** Records an address from an administrator or another node, and returns whether it is new. */
    boolean introduce(Address address, boolean isMember) {
        if (unproven != null && address.equals(published)) {
            return false; // another node passes on the stored address, which must not displace its correction
        }
        boolean isNew = !address.equals(introduced);
        introduced = address;
        untried = address.equals(current) ? null : address;
        unproven = isMember && published != null && !address.equals(published) ? untried : null;
        return isNew;
    }

    /** Returns the introduced address once, if only an attempt can show whether it is the {@link #best}. */
    Optional<Address> pollUntried() {
        var address = Optional.ofNullable(advertised == null ? untried : null);
        untried = null;
        return address;
    }

    /** Records the address that is stored with the membership, and returns whether it is new. */
    boolean publish(Address address) {
        if (address.equals(published)) {
            return false;
        }
        published = address;
        introduced = null;
        unproven = null;
        return true;
    }

    Optional<Address> published() {
        return Optional.ofNullable(published);
    }

    /** Records what the peer's own connection says, starts a new round, and returns whether the peer has moved. */
    boolean connectedFrom(InetAddress source, Hello hello) {
        var formerAdvertised = advertised;
        var formerObserved = observed;
        advertised = usable(hello.advertised(), source);
        listening = usable(hello.host().flatMap(hello::at), source);
        observed = hello.at(source.getHostAddress()).orElse(null);
        startRound();
        if (formerAdvertised != null && advertised != null && !advertised.equals(formerAdvertised)) {
            current = advertised;
        } else if (formerObserved != null && observed != null && !observed.equals(formerObserved)) {
            current = listening != null ? listening : observed; // a name may still resolve to the former machine
        } else {
            return false;
        }
        given().forEach(this::failed);
        return true;
    }

    /** Returns an address that the peer has reported, unless it is a wildcard or the loopback of another machine. */
    private static @Nullable Address usable(Optional<Address> address, InetAddress source) {
        return address.filter(
                        at -> Addresses.isConnectable(at) && (source.isLoopbackAddress() || !Addresses.isLoopback(at)))
                .orElse(null);
    }

    boolean isEmpty() {
        return candidates().isEmpty();
    }

    /** Makes every address eligible for {@link #next} again. */
    void startRound() {
        triedInRound.clear();
    }

    /** Returns the next address to try, or nothing if this round has tried them all. */
    Optional<Address> next() {
        var next =
                candidates().stream().filter(at -> !triedInRound.contains(at)).findFirst();
        next.ifPresent(triedInRound::add);
        return next;
    }

    void worked(Address address) {
        current = address;
        failed.remove(address);
        untried = address.equals(untried) ? null : untried;
        unproven = address.equals(unproven) ? null : unproven;
    }

    void failed(Address address) {
        untried = address.equals(untried) ? null : untried;
        failed.addLast(address);
        if (failed.size() > MAX_FAILED) {
            failed.removeFirst();
        }
    }

    /**
     * Returns the address that other nodes should use: the advertised one, or else a given one that is not known to
     * fail, or else the one that worked last. A given host name is preferred to the IP address of a connection, which
     * may not survive the peer's next restart.
     */
    Optional<Address> best() {
        if (advertised != null) {
            return Optional.of(advertised);
        }
        var given = given().stream().filter(this::mayOffer).toList();
        return given.stream()
                .filter(at -> !failed.contains(at))
                .findFirst()
                .or(() -> Stream.concat(given.stream(), Stream.ofNullable(listening))
                        .filter(this::mayNameCurrent)
                        .findFirst())
                .or(() -> candidates().stream().filter(this::mayOffer).findFirst());
    }

    private boolean mayOffer(Address address) {
        return Addresses.isConnectable(address) && !address.equals(unproven);
    }

    /** Returns whether an address has a host name that may stand for the IP address which worked last. */
    private boolean mayNameCurrent(Address address) {
        return current != null
                && Addresses.isIpLiteral(current)
                && !Addresses.isIpLiteral(address)
                && Addresses.isLoopback(address) == Addresses.isLoopback(current)
                && address.port() == current.port();
    }

    private List<Address> given() {
        return present(introduced, published, configured);
    }

    private List<Address> candidates() {
        return present(current, introduced, published, configured, advertised, listening, observed);
    }

    private static List<Address> present(@Nullable Address... addresses) {
        return Stream.of(addresses).filter(Objects::nonNull).toList();
    }
}
