package dev.gyre.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlotTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ''                          | gyre shop | false
        *                           | gyre shop | true
        a,*                         | gyre shop | true
        ANY 2 (a, "*")              | gyre shop | true
        FIRST 1(a,"Gyre SHOP")      | gyre shop | true
        2 (a, MIRROR)               | mirror    | true
        "a ""b"", c"                | a "b", c  | true
        gyre, shop, "gyre shop2"    | gyre shop | false
        "a*", "a, *"                | gyre shop | false
        """)
    void standbyNamesMatchAsOnTheServer(String standbyNames, String applicationName, boolean matches) {
        assertThat(Slot.matches(standbyNames, applicationName)).isEqualTo(matches);
    }
}
