package dev.gyre.stream.http;

import dev.gyre.core.Internal;

/**
 * The JSON body of an error response from the routes of a job, for a request that did not reach the job or that the job
 * did not answer in time.
 *
 * @param reason a description for people of what is wrong and how to correct it
 * @hidden
 */
@Internal
public record Problem(String reason) {}
