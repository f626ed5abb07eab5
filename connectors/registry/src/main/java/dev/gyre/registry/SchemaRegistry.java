package dev.gyre.registry;

import dev.gyre.formats.mapping.DataType;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * A schema registry with Confluent's REST API, and the factory of the formats that use it.
 *
 * <pre>{@code
 * RegistryFormat<Order> orders = SchemaRegistry.at(url).avro(Order.class);
 * }</pre>
 *
 * <p>Each schema is fetched once for each subject. Instances are immutable and thread-safe. See {@code docs/reference/connectors/registry.md}.
 *
 * @since 0.3.0
 */
public final class SchemaRegistry {
    private final String url;
    private final Optional<Supplier<String>> authorization;
    private final boolean hasTokens;
    private final Optional<HttpClient> http;
    private final RegistryClient client;

    private SchemaRegistry(
            String url, Optional<Supplier<String>> authorization, boolean hasTokens, Optional<HttpClient> http) {
        this.hasTokens = hasTokens;
        this.url = url;
        this.authorization = authorization;
        this.http = http;
        this.client = new RegistryClient(url, authorization, hasTokens, http);
    }

    /**
     * Returns the registry at a URL, without contacting it.
     *
     * @param url such as {@code http://registry:8081}, or {@code http://apicurio:8080/apis/ccompat/v6}
     * @throws IllegalArgumentException if it is not one URL of HTTP or HTTPS, or contains credentials
     */
    public static SchemaRegistry at(String url) {
        if (!url.matches("https?://[\\w.:\\[\\]-]+(/[\\w./%~-]*)?")
                || URI.create(url).getHost() == null) {
            // The message does not repeat the URL, which may hold a secret.
            throw new IllegalArgumentException("a schema registry needs one URL such as http://registry:8081"
                    + (url.contains("@") ? ". Pass credentials to basicAuth(…)" : ""));
        }
        return new SchemaRegistry(url.replaceFirst("/+$", ""), Optional.empty(), false, Optional.empty());
    }

    /** Returns a registry that is sent a user name and a password, or an API key and its secret. */
    public SchemaRegistry basicAuth(String user, String password) {
        var header =
                "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
        return new SchemaRegistry(url, Optional.of(() -> header), false, http);
    }

    /** Returns a registry that is sent a bearer token. {@code token} is called before each request, on any thread. */
    public SchemaRegistry bearerToken(Supplier<String> token) {
        return new SchemaRegistry(url, Optional.of(() -> "Bearer " + token.get().strip()), true, http);
    }

    /** Returns a registry that is reached through {@code client}, which may have its own certificates or a proxy. */
    public SchemaRegistry using(HttpClient client) {
        return new SchemaRegistry(url, authorization, hasTokens, Optional.of(client));
    }

    /**
     * Returns the format of Avro values of a type. Its serializers register a schema that is derived from the type.
     *
     * @param type a record, a sealed interface of records, or the class of a single value, such as {@code Long} for a key
     * @throws IllegalArgumentException if the type or one of its components is not supported
     */
    public <T> RegistryFormat<T> avro(Class<T> type) {
        if (type == byte[].class || type.isPrimitive()) {
            throw new IllegalArgumentException(
                    type.getSimpleName() + " is not supported. Use a record, a String or a boxed type such as Long");
        }
        return new RegistryFormat<>(new Binding<>(client, new AvroLanguage(), type, DataType.of(type), Set.of()));
    }

    /**
     * Returns the format of Protobuf messages that stand for records. No generated classes are needed. Its serializers use the
     * latest schema of their subject, because the numbers of fields cannot be derived from a record.
     *
     * @throws IllegalArgumentException if {@code type} is neither a record nor a sealed interface of records, or has
     *     a component of an unsupported type
     */
    public <T> RegistryFormat<T> protobuf(Class<T> type) {
        if (!type.isRecord() && !(type.isInterface() && type.isSealed())) {
            throw new IllegalArgumentException(type.getName() + " is not a record or a sealed interface");
        }
        return new RegistryFormat<>(new Binding<>(client, new ProtobufLanguage(), type, DataType.of(type), Set.of()));
    }

    @Override
    public String toString() {
        return url;
    }
}
