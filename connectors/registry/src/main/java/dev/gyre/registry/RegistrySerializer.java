package dev.gyre.registry;

import dev.gyre.formats.mapping.SchemaMismatch;
import dev.gyre.stream.api.PermanentFailure;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/** A serializer in Confluent's wire format. It keeps ids only for its own life, so a restarted job notices a registry that has lost them. */
final class RegistrySerializer<T> implements Serializer<T> {
    private final Binding<T> binding;
    private final Supplier<Optional<String>> ownSchema;
    private final UnaryOperator<String> subjectOfTopic;
    private final Map<String, Plan> byTopic = new TreeMap<>();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    private record Plan(int id, SchemaLanguage.Encoder encoder) {}

    RegistrySerializer(Binding<T> binding, Supplier<Optional<String>> ownSchema, UnaryOperator<String> subjectOfTopic) {
        this.binding = binding;
        this.ownSchema = ownSchema;
        this.subjectOfTopic = subjectOfTopic;
    }

    @Override
    public byte @Nullable [] serialize(String topic, @Nullable T value) {
        if (value == null) {
            return null;
        }
        var plan = byTopic.computeIfAbsent(topic, absent -> plan(subjectOfTopic.apply(topic)));
        out.reset();
        out.writeBytes(ByteBuffer.allocate(Binding.HEADER_BYTES)
                .put(Binding.MAGIC)
                .putInt(plan.id())
                .array());
        try {
            plan.encoder().encode(value, out);
        } catch (IOException | RuntimeException e) {
            throw new SerializationException("not writable with schema " + plan.id() + ": " + e.getMessage(), e);
        }
        return out.toByteArray();
    }

    private Plan plan(String subject) {
        var registry = binding.registry();
        var language = binding.language();
        try {
            var schema = ownSchema
                    .get()
                    .map(text -> new RegisteredSchema(
                            registry.register(subject, language.name(), text), language.name(), text, Map.of()))
                    .or(() -> registry.latest(subject))
                    .orElseThrow(() -> registry.failure(
                            "has no schema under the subject " + subject + ". Register one, or pass it to schema(…)"));
            return new Plan(schema.id(), language.encoder(binding.check(schema), binding.dataType()));
        } catch (SchemaMismatch e) {
            throw new PermanentFailure(
                    subject,
                    "has a schema that cannot be used for " + binding.type().getSimpleName() + ": " + e.getMessage(),
                    e);
        }
    }
}
