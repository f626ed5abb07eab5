package dev.gyre.core.nemesis;

import dev.gyre.core.simulation.Letter;
import java.util.List;

/**
 * A step of a node at which a fault may be aimed.
 *
 * @param signature identifies the steps that have the same trigger and the same kinds of effects
 * @param perSecond how often steps with this signature have occurred in this run
 * @param isRequested whether a client's request has led to the step. Others belong to elections, retries or heartbeats.
 * @param hasServed whether the step has given a client a reply other than an error
 * @param sent the messages that the step has sent to other nodes
 */
record Moment(String node, long signature, double perSecond, boolean isRequested, boolean hasServed, List<Letter> sent) {}
