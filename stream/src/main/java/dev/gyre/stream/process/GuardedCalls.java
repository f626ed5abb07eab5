package dev.gyre.stream.process;

import dev.gyre.stream.api.KeyedProcess;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.operator.Operator;
import dev.gyre.stream.operator.RecordFailure;
import dev.gyre.stream.state.StateBackend;

/**
 * The operator for a process function under {@code onError}. If the function throws for a record, its changes of state,
 * its timers and its output are discarded, and the failure goes to the guard that precedes this operator.
 */
public final class GuardedCalls extends FunctionCalls {
    private final UndoLog log = new UndoLog(cursor);

    public GuardedCalls(
            ProcessDefinition definition,
            KeyedProcess<Object, Object> function,
            int groups,
            StateBackend backend,
            Types types,
            Operator next) {
        super(definition, function, groups, backend, types, next);
    }

    @Override
    void callRecord(int side, Object record) {
        cursor.updates = log;
        try {
            super.callRecord(side, record);
        } catch (Exception | Error e) {
            log.rollBack();
            throw RecordFailure.ofGuardedFunction(record, e);
        } finally {
            cursor.updates = cursor.store;
        }
        log.commit();
    }

    @Override
    public void emit(Object value, long time) {
        if (cursor.isGuarded()) {
            log.emitLater(this, value, time);
        } else {
            super.emit(value, time);
        }
    }
}
