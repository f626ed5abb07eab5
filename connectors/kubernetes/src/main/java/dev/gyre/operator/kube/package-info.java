/** The Kubernetes objects that belong to a job, and the calls that read and write them. */
@NullMarked
package dev.gyre.operator.kube;

import org.jspecify.annotations.NullMarked;
