/** Example: a fraud rule with broadcast state. See {@link dev.gyre.examples.fraud.Fraud}. */
package dev.gyre.examples.fraud;
