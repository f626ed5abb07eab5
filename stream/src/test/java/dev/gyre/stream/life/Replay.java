package dev.gyre.stream.life;

import java.util.EnumSet;
import java.util.List;
import java.util.function.BiFunction;

/** Runs one life, through an interface that another class loader shares. */
public final class Replay implements BiFunction<Long, List<String>, String> {
    /**
     * Describes how the life of a seed fails, or returns an empty string if it passes.
     *
     * @param omitted the names of the {@linkplain Change changes} to leave out
     */
    @Override
    public String apply(Long seed, List<String> omitted) {
        var abilities = EnumSet.allOf(Ability.class);
        var life = Life.draw(seed, abilities);
        for (var change : omitted) {
            life = life.without(Change.valueOf(change));
        }
        return JobLifeRun.failure(seed, life, abilities, new Census());
    }
}
