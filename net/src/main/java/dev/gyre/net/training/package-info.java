/**
 * The training run, in which a program rehearses a server's work so that the JVM can cache its classes and method
 * profiles. Start with {@link dev.gyre.net.training.TrainingRun}.
 */
package dev.gyre.net.training;
