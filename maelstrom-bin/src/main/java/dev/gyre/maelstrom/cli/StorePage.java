package dev.gyre.maelstrom.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import dev.gyre.maelstrom.store.RunFiles;
import dev.gyre.maelstrom.store.StoredRuns;
import dev.gyre.workloads.json.Json;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The pages of {@link StoreServer}: a table of all runs, and the files of a folder. */
final class StorePage {
    static final String HTML = "text/html; charset=utf-8";
    static final String TEXT = "text/plain; charset=utf-8";

    /** The files linked from the table of runs, each with its link text. */
    private static final List<List<String>> SHOWN = List.of(
            List.of("index.html", "report"),
            List.of("results.edn", "results"),
            List.of("history.txt", "history"),
            List.of("jepsen.log", "log"),
            List.of("", "all files"));

    private static final String STYLE = "body{font:16px/1.5 system-ui,sans-serif;margin:2rem}"
            + "td,th{text-align:left;padding:.2rem 1.5rem .2rem 0}.false{color:#b00020}.true{color:#18794e}";

    private StorePage() {}

    /** Returns the page that lists all runs, newest first. */
    static String runs(Path store) throws IOException {
        var rows = new StringBuilder("<tr><th>workload</th><th>time</th><th>valid?</th><th></th></tr>\n");
        for (var run : StoredRuns.of(store).reversed()) {
            var workload = run.resolveSibling("");
            String path = StoreServer.FILES + link(workload) + link(run);
            String valid = text(validity(run));
            rows.append("<tr><td>%s</td><td>%s</td>".formatted(text(name(workload)), text(name(run))));
            rows.append("<td class=\"%s\">%s</td><td>".formatted(valid, valid));
            for (var file : SHOWN) {
                if (Files.exists(run.resolve(file.getFirst()))) {
                    rows.append("<a href=\"%s%s\">%s</a> ".formatted(path, file.getFirst(), file.getLast()));
                }
            }
            rows.append("</td></tr>\n");
        }
        return page("Runs", "<table>\n" + rows + "</table>");
    }

    /** Returns the verdict of a run, or an empty string if it is still running or was interrupted. */
    private static String validity(Path run) throws IOException {
        var results = run.resolve(RunFiles.RESULTS);
        if (!Files.exists(results)) {
            return "";
        }
        try {
            return Json.parse(Files.readString(results)).path("valid?").asText();
        } catch (JsonProcessingException e) {
            return "unreadable";
        }
    }

    /** Returns the page that lists the files of a folder. */
    static String folder(Path folder) throws IOException {
        var items = new StringBuilder("<ul>\n<li><a href=\"..\">..</a></li>\n");
        try (var files = Files.list(folder)) {
            for (var file : files.sorted().toList()) {
                boolean isFolder = Files.isDirectory(file);
                String link = link(file);
                items.append("<li><a href=\"./").append(isFolder ? link : link.substring(0, link.length() - 1));
                items.append("\">").append(text(name(file))).append("</a></li>\n");
            }
        }
        return page(name(folder), items + "</ul>");
    }

    /**
     * Returns a file's content type. Only a run's own reports are served as HTML or SVG. Files written by nodes are
     * untrusted and always served as text.
     */
    static String type(Path file) {
        String name = name(file);
        var folder = file.getParent();
        boolean isOfRun = folder != null && Files.exists(folder.resolve("run.json"));
        if (isOfRun && name.endsWith(".html")) {
            return HTML;
        }
        return isOfRun && name.endsWith(".svg") ? "image/svg+xml" : TEXT;
    }

    private static String page(String title, String body) {
        return "<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\"><title>" + text(title)
                + "</title><style>" + STYLE + "</style></head>\n<body><h1>" + text(title) + "</h1>\n" + body
                + "\n</body></html>\n";
    }

    private static String name(Path path) {
        return String.valueOf(path.getFileName());
    }

    /** Returns the URL-encoded last element of a path, with a trailing slash. */
    private static String link(Path path) {
        return URLEncoder.encode(name(path), StandardCharsets.UTF_8).replace("+", "%20") + "/";
    }

    private static String text(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }
}
