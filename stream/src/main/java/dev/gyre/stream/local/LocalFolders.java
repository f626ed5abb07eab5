package dev.gyre.stream.local;

import dev.gyre.stream.snapshot.SnapshotLocation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The folders of a local job. Only its control log says which snapshot in a folder is committed, so a job that has no data
 * folder keeps that log beside its snapshots.
 *
 * @param log the folder of the control log
 * @param snapshots the folder for snapshots that have no other location
 */
public record LocalFolders(Optional<Path> log, Optional<Path> snapshots) {
    private static final String LOG = "nodes";
    private static final String SNAPSHOTS = "snapshots";

    /** Returns the subfolders of a data folder. */
    public static LocalFolders in(Path data) {
        return new LocalFolders(Optional.of(data.resolve(LOG)), Optional.of(data.resolve(SNAPSHOTS)));
    }

    /**
     * Returns the folders of a job with these settings.
     *
     * @throws IllegalArgumentException if the job would start afresh although it may have something to resume from
     */
    public static LocalFolders of(String job, Optional<Path> data, Optional<SnapshotLocation> location) {
        var own = location.flatMap(it -> it.ofJob(job).folder());
        var folders = data.map(LocalFolders::in)
                .orElseGet(() -> new LocalFolders(own.map(it -> it.resolve(LOG)), Optional.empty()));
        if (own.isPresent() && !hasFiles(folders.log.orElseThrow())) {
            checkFirstStart(
                    job,
                    location.flatMap(SnapshotLocation::folder).orElseThrow(),
                    own.get(),
                    folders.log.orElseThrow());
        }
        return folders;
    }

    private static void checkFirstStart(String job, Path shared, Path own, Path log) {
        var refusal = "job \"" + job + "\" cannot start: ";
        if (!Files.isDirectory(shared)) {
            throw new IllegalArgumentException(
                    refusal + "its snapshot folder " + shared.toAbsolutePath() + " does not exist. Create or mount it");
        }
        if (hasFiles(own.resolve(LOG))) {
            throw new IllegalArgumentException(refusal + "it has run without a data folder, so its control log is in "
                    + own.resolve(LOG) + ". Move that to " + log + ", or leave out the data folder");
        }
        if (hasFiles(own)) {
            throw new IllegalArgumentException(refusal + own + " holds snapshots, but " + log + " has no control log"
                    + " that says which is committed. Give the data folder of the run that wrote them. To start afresh,"
                    + " delete them or choose another snapshot folder");
        }
    }

    /** Returns whether a folder has any entry but a control log. */
    private static boolean hasFiles(Path folder) {
        var names = folder.toFile().list((parent, name) -> !name.equals(LOG));
        return names != null && names.length > 0;
    }
}
