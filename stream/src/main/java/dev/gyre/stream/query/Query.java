package dev.gyre.stream.query;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Internal;
import dev.gyre.core.Outcome;
import dev.gyre.core.RpcError;
import dev.gyre.stream.codec.StateJson;
import java.lang.invoke.MethodType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * A request for the state that one operator of a running job has for one key, or for a {@linkplain #range range} of keys.
 *
 * <pre>{@code
 * Query<Long> total = Query.of("total", "alice").value(Long.class);
 * QueryResult<Long> result = running.query(total).join().orThrow();
 * }</pre>
 *
 * <p>Pass a query to {@link dev.gyre.stream.LocalJob#query} or {@link dev.gyre.stream.ClusterJob#query}, or send
 * {@link #toRequest} to any node of a cluster. Folds, stateful functions, process functions and tables can be queried.
 *
 * <p><b>Consistency.</b> The answer is read from the last snapshot that was committed when the query began, or from a later
 * one. It therefore never shows state that a recovery could roll back, and is never older than an answer that any client
 * has received from any node before. It is as old as that snapshot, so a job needs periodic snapshots to show fresh state.
 *
 * <p><b>Errors.</b> A query has no effect, and fails with one of these codes:
 *
 * <ul>
 *   <li>{@link ErrorCode#TEMPORARILY_UNAVAILABLE}: the job has no snapshot yet, the node cannot reach a majority or the
 *       snapshot, or too many queries are in progress. Try again, or at another node.
 *   <li>{@link ErrorCode#NOT_SUPPORTED}: there is no such job, operator or state, or it cannot be queried. The message
 *       lists those that can.
 *   <li>{@link ErrorCode#MALFORMED_REQUEST}: a key or the state has another type than the query assumes.
 *   <li>{@link ErrorCode#PRECONDITION_FAILED}: the answer or its key group is too large, or the state has no JSON form.
 * </ul>
 *
 * <p>Instances are immutable, provided that their keys are.
 *
 * @param <T> the type of the state
 */
public final class Query<T> {
    private static final String VALUE = "value";
    private static final String MAP = "map";
    private static final String LIST = "list";

    private final Target target;
    private final Optional<Object> entry;
    private final String kind;
    /** The type of the value, of the elements of a list, or of the keys and then the values of a map. */
    private final List<JavaType> types;

    private Query(Target target, Optional<Object> entry, String kind, JavaType... types) {
        this.target = target;
        this.entry = entry;
        this.kind = kind;
        this.types = List.of(types);
    }

    /**
     * Begins a query.
     *
     * @param operator the name of a stateful operator
     * @param key a key of the type that the operator's {@code keyBy} produces, or its JSON form as a {@link JsonNode}
     */
    public static Target of(String operator, Object key) {
        return new Target(Optional.empty(), operator, Objects.requireNonNull(key, "key"), Optional.empty());
    }

    /**
     * Begins a query for the values or rows of several keys, all from one snapshot. Complete it with {@link Target#map}.
     * It reads the whole state of the operator, since keys are partitioned by their hashes.
     *
     * <pre>{@code
     * KeyRange range = KeyRange.all().from("b").before("e").limit(100);
     * Query<SequencedMap<String, Long>> totals = Query.range("total", range).map(String.class, Long.class);
     * }</pre>
     *
     * @param operator the name of a stateful operator
     * @since 0.3.0
     */
    public static Target range(String operator, KeyRange keys) {
        return of(operator, keys);
    }

    /** The state that a query is about, before its structure and type have been given. */
    public static final class Target {
        private final Optional<String> job;
        private final String operator;
        private final Object key;
        private final Optional<String> state;

        private Target(Optional<String> job, String operator, Object key, Optional<String> state) {
            this.job = job;
            this.operator = operator;
            this.key = key;
            this.state = state;
        }

        /**
         * Selects one of the states of a process function by its {@linkplain dev.gyre.stream.api.StateSpec#name name}.
         * This is not needed if the operator has only one state, or for the row of a table.
         */
        public Target state(String name) {
            return new Target(job, operator, key, Optional.of(name));
        }

        /** Names the job in {@link #toRequest}, for nodes that run {@linkplain dev.gyre.stream.ClusterJobs several}. */
        public Target inJob(String name) {
            return new Target(Optional.of(name), operator, key, state);
        }

        /** Returns a query for the value of a fold, a stateful function or a value state, or for the row of a table. */
        public <V> Query<V> value(Class<V> type) {
            return new Query<>(this, Optional.empty(), VALUE, typeOf(type));
        }

        /** Returns a query like {@link #value(Class)} for a generic type, whose arguments a remote client needs. */
        public <V> Query<V> value(TypeReference<V> type) {
            return new Query<>(this, Optional.empty(), VALUE, StateJson.MAPPER.constructType(type));
        }

        /** Returns a query for one entry of a map state. */
        public <V> Query<V> entry(Object mapKey, Class<V> type) {
            return new Query<>(this, Optional.of(mapKey), VALUE, typeOf(type));
        }

        /**
         * Returns a query for some entries of a map state, in the order of their keys.
         *
         * @since 0.3.0
         */
        public <M, V> Query<SequencedMap<M, V>> entries(KeyRange range, Class<M> keys, Class<V> values) {
            return new Query<>(this, Optional.of(range), MAP, typeOf(keys), typeOf(values));
        }

        /** Returns a query for all entries of a map state, or for the keys of a range with their values, in order. */
        public <M, V> Query<SequencedMap<M, V>> map(Class<M> keys, Class<V> values) {
            return new Query<>(this, Optional.empty(), MAP, typeOf(keys), typeOf(values));
        }

        /** Returns a query for all elements of a list state. */
        public <E> Query<List<E>> list(Class<E> elements) {
            return new Query<>(this, Optional.empty(), LIST, typeOf(elements));
        }

        private static JavaType typeOf(Class<?> type) {
            return StateJson.MAPPER.constructType(
                    MethodType.methodType(type).wrap().returnType());
        }
    }

    /** Returns the name of the operator. */
    public String operator() {
        return target.operator;
    }

    /** Returns the key, or the {@link KeyRange}. */
    public Object key() {
        return target.key;
    }

    /** Returns the name given to {@link Target#state}, if any. */
    public Optional<String> state() {
        return target.state;
    }

    /** Returns the key given to {@link Target#entry} or the range given to {@link Target#entries}, if any. */
    public Optional<Object> entry() {
        return entry;
    }

    /**
     * Returns this query as a message for a node. Pass the outcome of the call to {@link #resultOf}.
     *
     * <pre>{@code
     * Outcome<QueryResult<Long>> outcome =
     *         total.resultOf(client.ask(total.toRequest(), TIMEOUT).join());
     * }</pre>
     *
     * @throws IllegalArgumentException if a key cannot be written as JSON
     */
    public QueryMessage toRequest() {
        return new QueryMessage.JobQuery(
                target.job.orElse(null),
                target.operator,
                toJson(target.key),
                target.state.orElse(null),
                entry.map(Query::toJson).orElse(null));
    }

    private static JsonNode toJson(Object key) {
        return key instanceof KeyRange range ? range.toJson() : StateJson.ofKey(key);
    }

    /** Converts the outcome of sending {@link #toRequest}. An error is passed on as it is. */
    public Outcome<QueryResult<T>> resultOf(Outcome<QueryMessage> reply) {
        return reply.flatMap(message -> Outcome.attempt(() -> {
            if (!(message instanceof QueryMessage.JobQueryOk(var snapshot, var actualKind, var json))) {
                throw new RpcError(ErrorCode.MALFORMED_REQUEST, "expected the answer to a query, but got " + message);
            }
            requireKind(actualKind);
            boolean isAbsent = json == null || json.isNull();
            return resultOf(snapshot, actualKind, isAbsent ? Optional.empty() : Optional.of(fromJson(json)));
        }));
    }

    private Object fromJson(JsonNode json) {
        try {
            if (kind.equals(VALUE)) {
                return convert(json, 0);
            }
            var list = new ArrayList<>();
            var map = new LinkedHashMap<>();
            for (var element : json) {
                if (kind.equals(LIST)) {
                    list.add(convert(element, 0));
                } else {
                    map.put(convert(element.path("key"), 0), convert(element.path(VALUE), 1));
                }
            }
            return kind.equals(LIST) ? list : map;
        } catch (JsonProcessingException e) {
            throw mismatch("does not fit the type that the query expects: " + e.getOriginalMessage());
        }
    }

    private Object convert(JsonNode json, int type) throws JsonProcessingException {
        return StateJson.MAPPER.treeToValue(json, types.get(type));
    }

    /**
     * Internal. Returns a result after checking the classes in it.
     *
     * @param actualKind as in {@link QueryMessage.JobQueryOk}
     * @throws RpcError if the state does not have the structure or the types that this query expects
     * @hidden
     */
    @SuppressWarnings("unchecked") // checked as far as erasure allows
    @Internal
    public QueryResult<T> resultOf(long snapshot, String actualKind, Optional<Object> value) {
        requireKind(actualKind);
        value.ifPresent(present -> {
            switch (kind) {
                case LIST -> ((List<?>) present).forEach(element -> requireType(element, 0));
                case MAP ->
                    ((Map<?, ?>) present).forEach((mapKey, mapValue) -> {
                        requireType(mapKey, 0);
                        requireType(mapValue, 1);
                    });
                default -> requireType(present, 0);
            }
        });
        return new QueryResult<>(snapshot, (Optional<T>) value);
    }

    private void requireKind(String actual) {
        if (!actual.equals(kind)) {
            throw mismatch("is a " + actual + ", but the query asks for a " + kind + ": use " + actual + "(…)");
        }
    }

    private void requireType(Object value, int type) {
        var expected = types.get(type).getRawClass();
        if (!expected.isInstance(value)) {
            throw mismatch("has a " + value.getClass().getName() + ", but the query expects a " + expected.getName());
        }
    }

    private RpcError mismatch(String problem) {
        return new RpcError(
                ErrorCode.MALFORMED_REQUEST,
                "the state " + target.state.map(name -> "\"" + name + "\" ").orElse("") + "of \"" + target.operator
                        + "\" " + problem);
    }
}
