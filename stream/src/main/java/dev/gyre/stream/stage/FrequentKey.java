package dev.gyre.stream.stage;

/**
 * A key that has a large share of the records that one stage of one worker receives. The figures are estimates.
 *
 * @param operator the quoted names of the operators of the stage that have keyed state
 * @param share the key's share of those records, from 0 to 1
 */
public record FrequentKey(String operator, String node, String key, double share, double perSecond) {}
