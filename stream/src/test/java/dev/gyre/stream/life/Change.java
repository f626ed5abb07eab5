package dev.gyre.stream.life;

import dev.gyre.stream.life.Version.Setting;
import java.util.function.UnaryOperator;

/**
 * A change of the program, with the answer that the tables in {@code docs/reference/compatibility.md} give for it. To
 * add one, add a constant here and a {@link Setting} that {@link ReadingsJob} reads.
 */
enum Change {
    KEY_GROUPS(Rule.FORBIDDEN, version -> version.rotate(Setting.KEY_GROUPS)),
    KEY_LOSES_COMPONENT(Rule.FORBIDDEN, version -> version.lower(Setting.KEY_OPTIONALS)),
    TYPE_OF_STATE_COMPONENT(Rule.FORBIDDEN, version -> version.rotate(Setting.COUNT_AS_TEXT)),
    WINDOW_SIZE(Rule.FORBIDDEN, version -> version.rotate(Setting.WINDOW_SIZE)),
    WINDOW_SLIDE(Rule.FORBIDDEN, version -> version.rotate(Setting.WINDOW_OVERLAP)),
    WIDER_GAP_OR_BOUNDS(Rule.FORBIDDEN, Version::widenExtras),
    OPERATOR_REMOVED(Rule.FORBIDDEN, version -> version.removeExtra(false)),

    TYPE_IN_RECORD_KEY(Rule.ERASED, version -> version.rotate(Setting.RECORD_KEY_BITS)),
    TYPE_IN_LIST_KEY(Rule.ERASED, version -> version.rotate(Setting.LIST_KEY_BITS)),
    TYPE_IN_STATE_SET(Rule.ERASED, version -> version.rotate(Setting.ELEMENT_BITS)),

    KEY_GAINS_COMPONENT(Rule.ALLOWED, version -> version.raise(Setting.KEY_OPTIONALS)),
    STATE_GAINS_COMPONENT(
            Rule.ALLOWED,
            version -> version.is(Setting.COUNT_AS_TEXT) ? version : version.raise(Setting.STATE_OPTIONALS)),
    LATENESS_RAISED(Rule.ALLOWED, version -> version.raise(Setting.LATENESS)),
    LATENESS_LOWERED(Rule.ALLOWED, version -> version.lower(Setting.LATENESS)),
    OUT_OF_ORDERNESS(Rule.ALLOWED, version -> version.rotate(Setting.OUT_OF_ORDERNESS)),
    LATE_TO(Rule.ALLOWED, version -> version.rotate(Setting.DIVERTS)),
    STRICTNESS(Rule.ALLOWED, version -> version.is(Setting.DIVERTS) ? version.rotate(Setting.STRICT) : version),
    BRANCHES_REORDERED(Rule.ALLOWED, version -> version.rotate(Setting.SWAPPED)),
    STATELESS_OPERATOR(Rule.ALLOWED, version -> version.rotate(Setting.FILTERED)),
    OPERATOR_DROPPED(Rule.ALLOWED, version -> version.removeExtra(true)),
    OPERATOR_ADDED(Rule.ALLOWED, Version::addExtra);

    /** What the engine may do with a change. */
    enum Rule {
        /** It must be accepted. */
        ALLOWED,
        /** It may be refused, and has to be unless the results stay exact, as they do if nothing is stored yet. */
        FORBIDDEN,
        /**
         * It is forbidden, but only shows in the records that a function returns. Nodes cannot see it when they compare
         * their programs, and snapshots may be committed before the first such record. It is therefore neither deployed
         * node by node nor together with another change.
         */
        ERASED
    }

    private final Rule rule;

    @SuppressWarnings("ImmutableEnumChecker") // a pure function
    private final UnaryOperator<Version> edit;

    Change(Rule rule, UnaryOperator<Version> edit) {
        this.rule = rule;
        this.edit = edit;
    }

    Rule rule() {
        return rule;
    }

    boolean isAllowed() {
        return rule == Rule.ALLOWED;
    }

    /** Returns the changed version, or an equal one if the change does not apply to it. */
    Version applyTo(Version version) {
        return edit.apply(version);
    }
}
