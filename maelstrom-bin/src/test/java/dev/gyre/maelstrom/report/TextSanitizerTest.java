package dev.gyre.maelstrom.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.workloads.text.Phrases;
import org.junit.jupiter.api.Test;

class TextSanitizerTest {
    @Test
    void markupIsEscaped() {
        assertThat(TextSanitizer.escape("<script>alert('x') & \"y\"</script>"))
                .isEqualTo("&lt;script&gt;alert(&#39;x&#39;) &amp; &quot;y&quot;&lt;/script&gt;");
    }

    @Test
    void controlCharactersBecomeVisible() {
        assertThat(TextSanitizer.escape("\u0000\u001B[31m\r\u007F\u0085"))
                .isEqualTo("\u2400\u241B[31m\u240D\uFFFD\uFFFD");
    }

    @Test
    void lineFeedsAndTabsSurviveInAttributes() {
        assertThat(TextSanitizer.escape("a\n\tb")).isEqualTo("a&#10;&#9;b");
    }

    @Test
    void wholeSurrogatePairsStayAndHalvesAreReplaced() {
        assertThat(TextSanitizer.escape("😀 \uD83D \uDE00 \uDE00\uD83D")).isEqualTo("😀 \uFFFD \uFFFD \uFFFD\uFFFD");
    }

    @Test
    void marksThatTurnTheDirectionOfWritingAreReplaced() {
        assertThat(TextSanitizer.escape("a\u202Eb\u2066c")).isEqualTo("a\uFFFDb\uFFFDc");
    }

    @Test
    void charactersThatXmlForbidsAreReplaced() {
        assertThat(TextSanitizer.escape("\uFFFE\uFFFF")).isEqualTo("\uFFFD\uFFFD");
    }

    @Test
    void longTextIsCutAndSaysHowLongItWas() {
        assertThat(TextSanitizer.cut("x".repeat(5_000), 3)).isEqualTo("xxx… (5,000 characters)");
        assertThat(TextSanitizer.cut("xxx", 3)).isEqualTo("xxx");
        assertThat(Phrases.fitted("abcdef", 4)).isEqualTo("abc…");
    }
}
