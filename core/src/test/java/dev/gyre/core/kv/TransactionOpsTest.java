package dev.gyre.core.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.codec.Json;
import dev.gyre.core.codec.LineDecoder;
import dev.gyre.core.codec.MalformedLine;
import dev.gyre.core.codec.MalformedPayload;
import dev.gyre.core.codec.PayloadTypes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class TransactionOpsTest {
    sealed interface Msg {
        record Lists(List<ListOp> txn) implements Msg {}

        record Registers(List<RegisterOp> txn) implements Msg {}
    }

    private final Map<Long, List<Long>> lists = new TreeMap<>();
    private final Map<Long, Long> registers = new TreeMap<>();

    private ListOp apply(ListOp op) {
        return switch (op) {
            case ListOp.Read read -> new ListOp.Read(read.key(), lists.getOrDefault(read.key(), List.of()));
            case ListOp.Append(long key, long element) -> {
                lists.computeIfAbsent(key, absent -> new ArrayList<>()).add(element);
                yield op;
            }
        };
    }

    private RegisterOp apply(RegisterOp op) {
        return switch (op) {
            case RegisterOp.Read read -> new RegisterOp.Read(read.key(), registers.get(read.key()));
            case RegisterOp.Write(long key, long value) -> {
                registers.put(key, value);
                yield op;
            }
        };
    }

    private static Msg read(String type, String txn) throws MalformedLine, MalformedPayload {
        var line = "{'src':'c1','dest':'n1','body':{'type':'" + type + "','txn':" + txn + "}}";
        var bytes = line.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        return new LineDecoder().decode(bytes, 0, bytes.length, 1).payload(PayloadTypes.of(Msg.class));
    }

    private void assertReply(String type, String request, String expected) throws Exception {
        Msg reply = switch (read(type, request)) {
            case Msg.Lists(var ops) ->
                new Msg.Lists(ops.stream().map(this::apply).toList());
            case Msg.Registers(var ops) ->
                new Msg.Registers(ops.stream().map(this::apply).toList());
        };
        assertThat(Json.MAPPER.writeValueAsString(reply).replace('"', '\'')).contains(expected);
        assertThat(read(type, expected)).isEqualTo(reply);
    }

    @Test
    void operationsHaveTheFormOfTheWorkloads() throws Exception {
        assertReply(
                "lists",
                "[['r',1,null],['append',1,7],['r',1,null],['append',1,8]]",
                "[['r',1,null],['append',1,7],['r',1,[7]],['append',1,8]]");
        assertReply("registers", "[['r',1,null],['w',1,7],['r',1,null]]", "[['r',1,null],['w',1,7],['r',1,7]]");
    }

    @Test
    void malformedOperationsAreRefused() {
        for (var op : List.of("['w',1,2]", "['r',1]", "['r','k',null]", "['r',1,2]", "['append',1,null]", "{}")) {
            assertThatThrownBy(() -> read("lists", "[" + op + "]"), op).isInstanceOf(MalformedPayload.class);
        }
    }
}
