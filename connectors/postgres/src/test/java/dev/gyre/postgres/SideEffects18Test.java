package dev.gyre.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.testsupport.Program;
import dev.gyre.testsupport.Slow;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Adds the cases of PostgreSQL 18, which refuses updates of a table whose publication omits a generated column. */
@Slow
class SideEffects18Test extends SideEffectsTest {
    private static final String ADD_VIRTUAL = "ALTER TABLE t ADD twice INT GENERATED ALWAYS AS (2 * id)";
    private static final String ADD_STORED = ADD_VIRTUAL + " STORED";
    private static final String PUBLISH = "CREATE PUBLICATION NAME FOR TABLE t";

    @Override
    Program version() {
        return Program.POSTGRES_18;
    }

    @ParameterizedTest
    @ValueSource(strings = {"FULL", "DEFAULT"})
    void virtualColumnIsRefusedBeforeAnythingIsCreatedOrAdvised(String identity) {
        run(ADD_VIRTUAL + ", REPLICA IDENTITY " + identity);

        assertThatThrownBy(source::checkInputAtStart).hasMessageContaining("virtual generated column twice");
        assertFails(source.truncations(), "virtual generated column twice");
        assertThat(objects()).isEmpty();
        run(UPDATE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "; INSERT INTO t VALUES (2, 'b')"})
    void virtualColumnThatIsAddedLaterFailsTheJobInsteadOfTheApplication(String then) {
        try (var reading = new Reading<>(source)) {
            reading.next(1);
            run(ADD_VIRTUAL + then);
            assertThatThrownBy(() -> reading.next(1))
                    .hasMessageContainingAll("column twice", "has dropped the publication");
            run(UPDATE);
        }
    }

    @Test
    void refusedStartDropsAPublicationThatCannotBeRepaired() {
        run(ADD_VIRTUAL + "; " + PUBLISH);

        assertThatThrownBy(source::checkInputAtStart).hasMessageContaining("has dropped the publication");
        run(UPDATE);
    }

    @Test
    void publicationWithoutStoredColumnsIsRepairedAndTheJobResumes() {
        try (var reading = new Reading<>(source)) {
            reading.until(() -> !reading.position().isLoading());
            reading.restart(() -> {
                database.awaitFreeSlot();
                run("ALTER PUBLICATION NAME SET (publish_generated_columns = none); " + ADD_STORED);
                run("INSERT INTO t VALUES (2, 'b')");
                assertThatThrownBy(() -> run(UPDATE)).hasMessageContaining("cannot update");
            });
            assertThat(reading.next(1)).hasSize(1);
            run(UPDATE);
            assertThat(reading.next(1)).containsExactly(UPDATED);
        }
    }

    @Test
    void userWhoMayNotChangeThePublicationGetsTheStatements() {
        var ordinary = ofOrdinaryUser();
        assertFails(ordinary, "FOR TABLE ONLY public.t WITH (publish_generated_columns = stored)");
        run(PUBLISH);
        ordinary.checkInputAtStart();
        run(ADD_STORED);
        assertFails(ordinary, "Run ALTER PUBLICATION");
        run("ALTER TABLE t DROP twice; " + ADD_VIRTUAL);
        assertFails(ordinary, "run DROP PUBLICATION");
        assertThat(objects()).containsExactly("publication");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ALL TABLES", "TABLE t, other"})
    void publicationOfSeveralTablesIsNeverChanged(String tables) {
        run("CREATE TABLE other (); CREATE PUBLICATION NAME FOR " + tables + "; " + ADD_STORED);
        assertFails(source, "Run ALTER PUBLICATION");
        run("ALTER TABLE t DROP twice; " + ADD_VIRTUAL);
        assertFails(source, "take the table out");
        assertThat(objects()).containsExactly("publication");
    }

    @Test
    void fullIdentityIsNotAdvisedUnderAPublicationWithoutStoredColumns() {
        run(ADD_STORED + ", REPLICA IDENTITY DEFAULT; CREATE PUBLICATION other FOR ALL TABLES");

        assertThatThrownBy(source::checkInputAtStart)
                .hasMessageContaining("[other]")
                .hasMessageNotContaining("ALTER TABLE");
    }
}
