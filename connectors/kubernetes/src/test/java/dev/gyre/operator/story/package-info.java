/** The test of the operator against a real API server, which {@code .ci/kubernetes} runs. */
@NullMarked
package dev.gyre.operator.story;

import org.jspecify.annotations.NullMarked;
