package dev.gyre.replica;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a command with the version of the program that introduced it. The command is refused until every member runs
 * that version or a later one, so that a rolling upgrade never confronts a member with a command that it cannot apply.
 * The error is {@link ReplicaProtocol#VERSION_NOT_ACTIVE}, unless the member that answers cannot decode the command.
 *
 * <pre>{@code
 * @Since(2)
 * record Reset() implements Command {}
 * }</pre>
 *
 * <p>The version of a program is the highest one among its commands, unless {@link ReplicaSpec#withVersion} sets it.
 * Commands without this annotation have version 1. Once all members have announced a version, it is
 * {@linkplain Context#version active} for good, and an older program refuses to run on the group's log.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Since {
    /** Returns the version, which is at least 1. */
    int value();
}
