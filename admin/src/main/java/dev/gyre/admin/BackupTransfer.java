package dev.gyre.admin;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.RpcError;
import dev.gyre.raft.admin.GroupRequest;
import dev.gyre.raft.replicated.Admin;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;

/** One download or upload of a backup. It holds one part at a time, so a backup may be larger than the heap. */
final class BackupTransfer {
    /** The number of times that a step is tried, so that a transfer survives the loss of a node or two. */
    private static final int ATTEMPTS = 3;

    private final Requests requests;
    private final Duration timeout;
    private final Duration wholeStateTimeout;
    private final AdminClient.Progress progress;

    /** @param wholeStateTimeout the timeout of the steps that copy or verify the whole state */
    BackupTransfer(Requests requests, Duration timeout, Duration wholeStateTimeout, AdminClient.Progress progress) {
        this.requests = requests;
        this.timeout = timeout;
        this.wholeStateTimeout = wholeStateTimeout;
        this.progress = progress;
    }

    void backup(Path file) throws IOException {
        var unused = BackupFile.folderOf(file);
        for (int attempt = 1; ; attempt++) {
            try {
                BackupFile.write(file, requests.group(), out -> download(file, out));
                return;
            } catch (RpcError e) {
                boolean isNodeLost = !e.isDefinite() || e.code().equals(ErrorCode.PRECONDITION_FAILED);
                if (!isNodeLost || attempt == ATTEMPTS) {
                    throw Requests.asDefinite(e);
                }
            }
        }
    }

    private void download(Path file, OutputStream out) throws IOException {
        var unused = requests.report(); // fails sooner than the first part if no node can be reached
        long id = 0;
        long offset = 0;
        while (true) {
            var request = new GroupRequest.ReadBackup(requests.group(), id, offset);
            var part = (GroupRequest.BackupPart)
                    (id == 0 ? requests.readWhileLed(request, wholeStateTimeout) : requests.call(request, timeout));
            if (id == 0) {
                BackupFile.requireRoom(file, part.size());
            }
            out.write(part.bytes());
            id = part.backup();
            offset += part.bytes().length;
            progress.transferred(offset, part.size());
            if (offset == part.size()) {
                return;
            }
        }
    }

    /** Returns the index of the log entry at which the state was replaced. */
    long restore(Path file, boolean acceptsOtherGroup) throws IOException {
        long id;
        try (var content = BackupFile.open(file)) {
            if (!acceptsOtherGroup && !content.group().equals(requests.group())) {
                throw new IOException(file + " is a backup of " + describe(content.group()) + ", and not of "
                        + describe(requests.group())
                        + ". Correct --group, or use \"import\" to copy it into this group");
            }
            id = upload(content);
        } catch (RpcError e) {
            throw Requests.asDefinite(e); // whatever became of the last part, only a commit changes the state
        }
        var commit = new GroupRequest.ForGroup(requests.group(), new Admin.RestoreCommit(id));
        return ((Admin.RestoreOk) ((GroupRequest.ForGroupOk) repeat(commit, wholeStateTimeout)).reply()).index();
    }

    private static String describe(String group) {
        return group.isEmpty() ? "the main group" : "the group \"" + group + "\"";
    }

    private long upload(BackupFile.Content content) throws IOException {
        var group = requests.group();
        var upload = (GroupRequest.UploadProgress)
                repeat(new GroupRequest.BeginUpload(group, content.size(), content.sha256()), timeout);
        while (upload.received() < content.size()) {
            var bytes = content.read(upload.received(), upload.maxPartBytes());
            upload = (GroupRequest.UploadProgress)
                    repeat(new GroupRequest.WriteUpload(group, upload.restore(), upload.received(), bytes), timeout);
            progress.transferred(upload.received(), content.size());
        }
        return upload.restore();
    }

    /** Sends a request that takes effect at most once, again while its outcome is unknown. */
    private GroupRequest repeat(GroupRequest request, Duration limit) {
        for (int attempt = 1; ; attempt++) {
            try {
                return requests.call(request, limit);
            } catch (RpcError e) {
                if (e.isDefinite() && attempt > 1) {
                    throw new RpcError(ErrorCode.TIMEOUT, "an attempt got no reply, and the next failed: " + e.text());
                }
                if (e.isDefinite() || attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }
}
