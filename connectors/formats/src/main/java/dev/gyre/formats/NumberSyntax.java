package dev.gyre.formats;

import static dev.gyre.formats.MalformedRecordException.ofValue;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.regex.Pattern;

/**
 * The ways in which a CSV file spells numbers. "1.234" is about one in London and over a thousand in Berlin, so only a
 * syntax that the user has chosen accepts separators between thousands.
 */
enum NumberSyntax {
    /** The default for comma-separated files, which are not saved where the comma is the decimal mark. */
    PLAIN('.'),

    /** The default for all other files: as {@link #PLAIN}, but a point that could separate thousands is an error. */
    CAUTIOUS('.'),

    DECIMAL_POINT('.'),
    DECIMAL_COMMA(',');

    /** Bounds the digits and the exponent of a number, because the time to convert it grows faster than its length. */
    private static final int MAX_DIGITS = 1000;

    /** Every number of this many digits fits a {@code long}. */
    private static final int SAFE_LONG_DIGITS = 18;

    /** Spreadsheets round whole numbers of this many digits when they save them, as in 1.23457E+11. */
    private static final int ROUNDED_DIGITS = 12;

    private static final char TYPOGRAPHIC_MINUS = '\u2212';

    /** Digits in threes, separated by a point, a comma, an apostrophe or one of the kinds of space. */
    private static final Pattern GROUPED =
            Pattern.compile("[-+]?[1-9]\\d{0,2}([.,'\u2019 \u00a0\u202f])\\d{3}(?:\\1\\d{3})*([.,]\\d*)?");

    private static final String CHOOSE =
            "specify decimalPoint() for numbers like 1,234.5, or decimalComma() for 1.234,5";

    private final char decimalMark;

    NumberSyntax(char decimalMark) {
        this.decimalMark = decimalMark;
    }

    /** Returns the syntax that applies to a file with the given delimiter. */
    NumberSyntax inFileWith(char delimiter) {
        return this == PLAIN && delimiter != ',' ? CAUTIOUS : this;
    }

    long parseLong(String text, long min, long max) {
        long value;
        if (text.length() <= SAFE_LONG_DIGITS && isDigits(text)) {
            value = Long.parseLong(text);
        } else {
            var whole = parseWhole(text);
            if (whole.bitLength() >= Long.SIZE) {
                throw outOfRange(text, min, max);
            }
            value = whole.longValue();
        }
        if (value < min || value > max) {
            throw outOfRange(text, min, max);
        }
        return value;
    }

    private static MalformedRecordException outOfRange(String text, long min, long max) {
        return ofValue(text, "is not between " + min + " and " + max);
    }

    BigInteger parseWhole(String text) {
        if (!isChosen() && isAmbiguous(text)) {
            throw ambiguous(text); // in a column of whole numbers, 2.000 is more likely 2000 than 2
        }
        var value = parseDecimal(text);
        if (value.scale() < 0 && value.precision() - value.scale() >= ROUNDED_DIGITS) {
            throw ofValue(text, "may have lost digits in a spreadsheet; format the column as text and save it again");
        }
        try {
            return value.toBigIntegerExact();
        } catch (ArithmeticException e) {
            throw ofValue(text, "is not a whole number");
        }
    }

    BigDecimal parseDecimal(String text) {
        BigDecimal value;
        try {
            value = new BigDecimal(toJava(text));
        } catch (NumberFormatException e) {
            throw notANumber(text);
        }
        if (!hasModerateScale(value)) {
            throw ofValue(text, "has an exponent that is out of range");
        }
        return value;
    }

    private static boolean hasModerateScale(BigDecimal value) {
        return value.scale() >= -MAX_DIGITS && value.scale() <= MAX_DIGITS;
    }

    double parseDouble(String text) {
        return parseFloating(text, false);
    }

    float parseFloat(String text) {
        return (float) parseFloating(text, true);
    }

    private double parseFloating(String text, boolean isFloat) {
        if (text.equals("NaN") || text.equals("Infinity") || text.equals("-Infinity")) {
            return Double.parseDouble(text);
        }
        double value;
        try {
            var java = toJava(text);
            value = isFloat ? (double) Float.parseFloat(java) : Double.parseDouble(java);
        } catch (NumberFormatException e) {
            throw notANumber(text);
        }
        if (Double.isInfinite(value)) {
            throw ofValue(text, "is too large for a " + (isFloat ? "float" : "double"));
        }
        return value;
    }

    /** Returns the text of a number. A {@code BigDecimal} has an exponent only if it would otherwise be too long. */
    String print(Object number) {
        var java = number instanceof BigDecimal exact && hasModerateScale(exact)
                ? exact.toPlainString()
                : number.toString();
        return java.replace('.', decimalMark);
    }

    /** Returns {@code text} as Java spells numbers. Only its characters are checked, and not their order. */
    private String toJava(String text) {
        if (text.length() > MAX_DIGITS) {
            throw ofValue(text, "is too long for a number");
        }
        var signed = text.replace(TYPOGRAPHIC_MINUS, '-');
        if (this == CAUTIOUS && isAmbiguous(signed)) {
            throw ambiguous(text);
        }
        if (isUngrouped(signed)) {
            return signed.replace(decimalMark, '.');
        }
        var grouped = GROUPED.matcher(signed);
        if (isChosen() && grouped.matches() && grouped.group(1).charAt(0) != decimalMark) {
            var ungrouped = signed.replace(grouped.group(1), "");
            var fraction = grouped.group(2);
            if (fraction == null || fraction.charAt(0) == decimalMark) {
                return ungrouped.replace(decimalMark, '.');
            }
        }
        throw notANumber(text);
    }

    private boolean isChosen() {
        return this == DECIMAL_POINT || this == DECIMAL_COMMA;
    }

    private boolean isUngrouped(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (!isDigit(c) && c != decimalMark && c != '-' && c != '+' && c != 'e' && c != 'E') {
                return false;
            }
        }
        return true;
    }

    private static boolean isDigits(String text) {
        int first = text.length() > 1 && text.charAt(0) == '-' ? 1 : 0;
        for (int i = first; i < text.length(); i++) {
            if (!isDigit(text.charAt(i))) {
                return false;
            }
        }
        return !text.isEmpty();
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    /** Returns whether the point in {@code text} could be a decimal mark as well as a separator of thousands. */
    private static boolean isAmbiguous(String text) {
        int point = text.length() - ".000".length();
        return point > 0
                && text.indexOf('.') == point
                && GROUPED.matcher(text.replace(TYPOGRAPHIC_MINUS, '-')).matches()
                && text.indexOf(',') < 0;
    }

    private static MalformedRecordException ambiguous(String text) {
        return ofValue(text, "is ambiguous, because its point may separate thousands; " + CHOOSE);
    }

    private MalformedRecordException notANumber(String text) {
        if (isChosen()) {
            return ofValue(text, "is not a number like " + (decimalMark == '.' ? "-1,234.5" : "-1.234,5"));
        }
        if (text.chars().noneMatch(Character::isDigit)) {
            return ofValue(text, "is not a number; if it stands for a missing value, list it in missingValues(…)");
        }
        boolean hasSeparators = text.indexOf(',') >= 0 || GROUPED.matcher(text).matches();
        return ofValue(text, "is not a number like -1234.5" + (hasSeparators ? "; " + CHOOSE : ""));
    }
}
