/** The custom resource. Its schema, with the defaults and the validation rules, is in {@code chart/crds}. */
@NullMarked
package dev.gyre.operator.api;

import org.jspecify.annotations.NullMarked;
