package dev.gyre.stream.files;

import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.SinkEnvironment;
import dev.gyre.stream.io.FileSink;
import dev.gyre.stream.io.OutputFormat;
import dev.gyre.stream.io.TextFiles;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The sink of {@link TextFiles#transactional(java.nio.file.Path, String)}: the writer of a {@link FileSink}, with one file
 * for each snapshot and worker.
 */
public record TransactionalSink(OutputFolder output) implements Sink<Object> {
    @Override
    public Writer<Object> open(Context context) {
        return open(context, SinkEnvironment.UNKNOWN);
    }

    @Override
    public Writer<Object> open(Context context, SinkEnvironment environment) {
        output.open(environment, false);
        return new RollingWriter<>(
                () -> new FolderParts(output, Optional.empty(), context, environment),
                output::writeFailure,
                new PartLayout<>(OutputFormat.lines(), "", Optional.empty(), List.of()),
                RollingPolicy.FILE_PER_SNAPSHOT,
                environment);
    }

    @Override
    public Optional<String> place() {
        return output.place();
    }

    @Override
    public Map<String, String> snapshotIdentity() {
        return output.snapshotIdentity();
    }
}
