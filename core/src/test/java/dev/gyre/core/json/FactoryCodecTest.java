package dev.gyre.core.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.gyre.core.codec.ObjectCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

@ParameterizedClass
@EnumSource(Route.class)
class FactoryCodecTest {
    private final Route route;

    FactoryCodecTest(Route route) {
        this.route = route;
    }

    private static <S> ObjectCodec<S> codecOf(S initial, Supplier<S> factory) {
        @SuppressWarnings("unchecked") // the class of an S
        var type = (Class<S>) initial.getClass();
        return StateCodec.withFactory(type, initial, factory);
    }

    private <S> S restored(Supplier<S> factory, Consumer<S> changes) throws IOException {
        var live = factory.get();
        var codec = codecOf(live, factory);
        changes.accept(live);
        return codec.decode(route.encode(codec, live));
    }

    private static <S> void assertRefused(Supplier<S> factory, String... texts) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codecOf(factory.get(), factory))
                .withMessageContainingAll(texts);
    }

    static final class Account {
        long balance;
        transient long fee;
        transient LongSupplier net = () -> balance - fee;

        static Account withFee() {
            var account = new Account();
            account.fee = 1;
            return account;
        }
    }

    @Test
    void settingsAndLambdasBelongToTheRestoredObject() throws IOException {
        var restored = restored(Account::withFee, account -> account.balance = 10);

        assertThat(restored.net.getAsLong()).isEqualTo(9);
    }

    @Test
    void factoryIsCalledOnlyForTheObjectThatIsReturned() throws IOException {
        List<Account> made = new ArrayList<>();
        var restored = restored(
                () -> {
                    made.add(Account.withFee());
                    return made.getLast();
                },
                account -> account.balance = 10);

        assertThat(made).hasSize(2).last().isSameAs(restored);
    }

    @Test
    void objectThatTheFactoryReturnsAgainIsNeverChanged() throws IOException {
        var bean = Account.withFee();
        var codec = codecOf(bean, () -> bean);
        bean.balance = 10;
        var snapshot = route.encode(codec, bean);
        bean.balance = 20;

        assertThat(codec.decode(snapshot).net.getAsLong()).isEqualTo(9);
        assertThat(bean.balance).isEqualTo(20);
    }

    @Test
    void sharedObjectWhoseSettingRefersToItIsRefusedWithoutBeingChanged() throws IOException {
        var bean = new Account();
        bean.net = () -> bean.balance;
        var codec = codecOf(bean, () -> bean);
        var snapshot = route.encode(codec, bean);
        bean.balance = 20;

        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.decode(snapshot))
                .withMessageContainingAll("machine.net", "a new instance on each call");
        assertThat(bean.balance).isEqualTo(20);
    }

    @Test
    void snapshotOfTheLastReleaseOpensAndANewFieldKeepsTheValueOfTheFactory() {
        var released = """
                {"type":"state","@shape":{"components":{"machine":{"kind":"@machine","fields":
                {"names":{"json":"[\\"a\\"]"}}}}},"machine":{}}""";
        Supplier<Injected> factory = () -> new Injected(name -> {});

        var restored = codecOf(factory.get(), factory).decode(released.getBytes(UTF_8));

        assertThat(restored.names).containsExactly("a");
        assertThat(restored.limit).isEqualTo(7);
    }

    static final class Injected {
        final List<String> names = new ArrayList<>();
        int limit = 7;
        final transient Consumer<String> audit;

        Injected(Consumer<String> audit) {
            this.audit = audit;
        }
    }

    @Test
    void collaboratorMayBeAParameterOfTheOnlyConstructor() throws IOException {
        List<String> audited = new ArrayList<>();
        var restored = restored(() -> new Injected(audited::add), machine -> machine.names.add("a"));

        restored.names.forEach(restored.audit);

        assertThat(audited).containsExactly("a");
    }

    @Test
    void sharedObjectWithoutADefaultConstructorIsRefused() throws IOException {
        var bean = new Injected(name -> {});
        var codec = codecOf(bean, () -> bean);
        var snapshot = route.encode(codec, bean);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.decode(snapshot))
                .withMessageContaining("a new instance on each call");
    }

    static final class Directory {
        private Set<String> names = new TreeSet<>();
        final transient Map<String, String> byKey = new HashMap<>();
        transient UnaryOperator<String> keyOf = name -> name;

        public Set<String> getNames() {
            return Collections.unmodifiableSet(names);
        }

        public void setNames(Set<String> names) {
            this.names = new TreeSet<>(names);
            names.forEach(name -> byKey.put(keyOf.apply(name), name));
        }
    }

    @Test
    void setterRebuildsAnIndexWithTheSettingsOfTheFactory() throws IOException {
        Supplier<Directory> factory = () -> {
            var directory = new Directory();
            directory.keyOf = name -> name.toUpperCase(Locale.ROOT);
            return directory;
        };

        var restored = restored(factory, directory -> directory.setNames(Set.of("ann")));

        assertThat(restored.byKey).isEqualTo(Map.of("ANN", "ann"));
        assertThat(restored.names).isInstanceOf(TreeSet.class).containsExactly("ann");
    }

    static final class Company {
        final Directory staff = new Directory();
    }

    @Test
    void setterOfANestedObjectRebuildsItsIndex() throws IOException {
        var restored = restored(Company::new, company -> company.staff.setNames(Set.of("ann")));

        assertThat(restored.staff.byKey).isEqualTo(Map.of("ann", "ann"));
    }

    static final class Created {
        @JsonProperty
        final List<String> names;

        final transient Set<String> index;
        transient int count;
        transient long fee;
        transient List<String> audit = new ArrayList<>();

        @JsonCreator
        Created(@JsonProperty("names") List<String> names) {
            this.names = names;
            index = new TreeSet<>(names);
            count = names.size();
        }
    }

    @Test
    void creatorDerivesItsFieldsFromTheSnapshotAndTheFactoryAddsItsSettings() throws IOException {
        List<String> audit = new ArrayList<>();
        Supplier<Created> factory = () -> {
            var created = new Created(new ArrayList<>());
            created.fee = 1;
            created.audit = audit;
            return created;
        };

        var restored = restored(factory, created -> created.names.add("a"));

        assertThat(restored.index).containsExactly("a");
        assertThat(restored.count).isEqualTo(1);
        assertThat(restored.fee).isEqualTo(1);
        assertThat(restored.audit).isSameAs(audit);
    }

    record Till(
            AtomicLong total,
            Optional<Account> account,
            @JsonIgnore @Nullable String currency) {}

    @Test
    void recordGetsItsIgnoredComponentsAndNestedSettingsFromTheFactory() throws IOException {
        var restored = restored(() -> new Till(new AtomicLong(), Optional.of(Account.withFee()), "EUR"), till -> {
            till.total().set(3);
            till.account().orElseThrow().balance = 10;
        });

        assertThat(restored.total()).hasValue(3);
        assertThat(restored.currency()).isEqualTo("EUR");
        assertThat(restored.account().orElseThrow().net.getAsLong()).isEqualTo(9);
    }

    static final class Bank {
        Account house = new Account();
        final Map<String, Account> accounts = new TreeMap<>();
        transient Map<String, Account> recent = new HashMap<>();
        final transient Logger log = LoggerFactory.getLogger(Bank.class);
        final transient Object monitor = new Object();
        final ReentrantLock lock = new ReentrantLock();
    }

    private static Supplier<Bank> bank(Consumer<Bank> configuration) {
        return () -> {
            var bank = new Bank();
            configuration.accept(bank);
            return bank;
        };
    }

    @Test
    void nestedObjectKeepsItsSettingAndItsIdentity() throws IOException {
        var factory = bank(bank -> {
            bank.house.fee = 2;
            bank.accounts.put("house", bank.house);
        });

        var restored = restored(factory, bank -> bank.house.balance = 10);

        assertThat(restored.house.net.getAsLong()).isEqualTo(8);
        assertThat(restored.accounts.get("house")).isSameAs(restored.house);
    }

    @Test
    void nestedObjectThatAllMachinesShareIsNeverChanged() throws IOException {
        var house = Account.withFee();
        var factory = bank(bank -> bank.house = house);
        var live = factory.get();
        var codec = codecOf(live, factory);
        var snapshot = route.encode(codec, live);
        house.balance = 20;

        assertThat(codec.decode(snapshot).house.net.getAsLong()).isEqualTo(-1);
        assertThat(house.balance).isEqualTo(20);
    }

    @Test
    void cacheOfTheInitialStateIsEmptyAfterARestore() throws IOException {
        var factory = bank(bank -> {
            bank.accounts.put("ann", new Account());
            bank.recent.putAll(bank.accounts);
        });

        assertThat(restored(factory, bank -> {}).recent).isEmpty();
    }

    @Test
    void settingInAnElementOfACollectionIsRefusedAtTheStart() {
        assertRefused(
                bank(bank -> bank.accounts.put("ann", Account.withFee())),
                "machine.accounts[ann].fee",
                "Make it part of the state");
    }

    @Test
    void transientViewOfTheStateIsRefusedAtTheStart() {
        assertRefused(
                bank(bank -> bank.recent = Collections.unmodifiableMap(bank.accounts)),
                "machine.recent",
                "Look that part up");
    }

    static final class Unmarked {
        @Nullable Runnable listener;
    }

    @Test
    void collaboratorThatIsNotTransientIsRefusedAtTheStart() {
        assertRefused(
                () -> {
                    var machine = new Unmarked();
                    machine.listener = () -> {};
                    return machine;
                },
                "machine.listener",
                "mark it transient");
    }
}
