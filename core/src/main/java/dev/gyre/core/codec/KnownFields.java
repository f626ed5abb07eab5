package dev.gyre.core.codec;

import com.fasterxml.jackson.databind.PropertyName;
import dev.gyre.core.RefusesUnknownFields;
import dev.gyre.core.types.ClassCache;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** The fields that a message which {@link RefusesUnknownFields} may have. */
final class KnownFields {
    private static final Set<String> HEADER = Set.of(PayloadType.FIELD, "msg_id", "in_reply_to");

    private static final int MAX_QUOTED_CHARS = 60;

    private static final ClassCache<List<String>> NAMES = new ClassCache<>() {
        @Override
        protected List<String> computeValue(Class<?> type) {
            var config = Json.MAPPER.getDeserializationConfig();
            var names = new ArrayList<String>();
            for (var property : config.introspect(config.constructType(type)).findProperties()) {
                names.add(property.getName());
                Objects.requireNonNullElse(
                                config.getAnnotationIntrospector().findPropertyAliases(property.getPrimaryMember()),
                                List.<PropertyName>of())
                        .forEach(alias -> names.add(alias.getSimpleName()));
            }
            return List.copyOf(names);
        }
    };

    private KnownFields() {}

    /** Checks the names in a JSON object. */
    static void check(PayloadType<?> type, byte[] json, int from, int length) throws IOException, MalformedPayload {
        var names = NAMES.get(type.payloadClass());
        try (var in = Json.MAPPER.createParser(json, from, length)) {
            in.nextToken();
            for (var name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
                if (!HEADER.contains(name) && !names.contains(name)) {
                    throw new MalformedPayload("invalid \"" + type.name() + "\": it has no field \""
                            + name.substring(0, Math.min(name.length(), MAX_QUOTED_CHARS)) + "\"; its fields are "
                            + names);
                }
                in.nextToken();
                in.skipChildren();
            }
        }
    }
}
