package dev.gyre.bench;

import dev.gyre.net.Tls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The TLS files of the servers of a benchmark. */
public final class Certificates {
    private Certificates() {}

    /** Returns the paths of the files in a folder. */
    public static Tls in(Path folder) {
        return new Tls(folder.resolve("nodes.pem"), folder.resolve("nodes.key"), folder.resolve("nodes.pem"));
    }

    /** Creates one self-signed certificate for all three servers with {@code openssl}, unless the folder has it. */
    public static Tls create(Path folder) throws IOException, InterruptedException {
        var command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=nodes"
                + " -addext subjectAltName=DNS:n0,DNS:n1,DNS:n2,IP:127.0.0.1 -keyout nodes.key -out nodes.pem";
        var openssl = new ProcessBuilder(command.split(" ")).directory(folder.toFile());
        if (!Files.exists(in(folder).certificate())
                && openssl.inheritIO().start().waitFor() != 0) {
            throw new IOException("no certificate was made by: " + command);
        }
        return in(folder);
    }
}
