/** Records as Avro and Protobuf in Kafka, with their schemas in a registry. Start with {@link dev.gyre.registry.SchemaRegistry}. */
@NullMarked
package dev.gyre.registry;

import org.jspecify.annotations.NullMarked;
