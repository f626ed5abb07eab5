package dev.gyre.maelstrom.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.json.JsonRecords;
import dev.gyre.core.security.ClientCredentials;
import dev.gyre.maelstrom.json.Json;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.control.Request;
import dev.gyre.stream.http.Problem;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLException;

/** An HTTP client of a running job: of a server that it has ({@link dev.gyre.stream.http.JobServer}), or of a node that it is a part of. */
final class JobClient {
    /** To reach the machine. */
    private static final Duration CONNECT_PATIENCE = Duration.ofSeconds(10);

    /** Longer than the server waits for the job, so that the server reports what is not done yet. */
    private static final Duration PATIENCE = Duration.ofSeconds(150);

    /** More than the drawing of any job that a person would look at. */
    private static final int MAX_BYTES = 16 << 20;

    private static final int OK = 200;
    private static final int UNAUTHORIZED = 401;
    private static final int CONFLICT = 409;
    private static final int NOT_YET = 504;

    private static final JsonRecords<Request> REQUESTS = JsonRecords.of(Request.class);

    private static final JsonRecords<Answer> ANSWERS = JsonRecords.of(Answer.class);
    private static final JsonRecords<Problem> PROBLEMS = JsonRecords.of(Problem.class);

    private final URI base;
    private final ClientCredentials credentials;

    /**
     * A client.
     *
     * @param base where the job is served, without a slash at its end
     */
    JobClient(URI base, ClientCredentials credentials) {
        this.base = base;
        this.credentials = credentials;
    }

    /** There was no reply, or not one of a job. The message says what to do. */
    static final class NoAnswer extends Exception {
        private static final long serialVersionUID = 1L;

        NoAnswer(String problem) {
            super(problem, null, false, false);
        }
    }

    /** An HTTP reply. */
    record Reply(int status, String body) {
        boolean isOk() {
            return status == OK;
        }

        boolean isUnauthenticated() {
            return status == UNAUTHORIZED;
        }
    }

    /** The decoded reply: the job's answer, or an error of the server. */
    sealed interface Told {
        /** The job has answered. */
        record Answered(Answer answer) implements Told {}

        /** The request did not get to the job, or got nothing from it. */
        record Troubled(Problem problem) implements Told {}
    }

    /** Asks for something that the job does. */
    Reply ask(String method, String path, Request request) throws NoAnswer, InterruptedException {
        var message = Json.body("asked");
        message.set("request", parsed(new String(REQUESTS.encode(request), StandardCharsets.UTF_8)));
        return askServerOrNode(method, path, message);
    }

    /** Asks for a savepoint. */
    Reply askSavepoint(String folder) throws NoAnswer, InterruptedException {
        var path = "/savepoint?folder=" + URLEncoder.encode(folder, StandardCharsets.UTF_8);
        return askServerOrNode("POST", path, Json.body("job_savepoint").put("folder", folder));
    }

    private Reply askServerOrNode(String method, String path, ObjectNode message)
            throws NoAnswer, InterruptedException {
        var reply = ask(method, path, "");
        if (!isOfNode(reply)) {
            return reply;
        }
        long giveUpNanos = System.nanoTime() + PATIENCE.toNanos();
        reply = askNode(message);
        while (reply.status == NOT_YET && System.nanoTime() - giveUpNanos < 0) {
            reply = askNode(message); // the same request, which is done once
        }
        var answer = parsed(reply.body).path("answer");
        if (answer.isMissingNode()) {
            return reply;
        }
        boolean isRefused =
                List.of("refused", "failed").contains(answer.path("type").asText());
        return new Reply(isRefused ? CONFLICT : OK, Json.write(answer));
    }

    /** Asks for the graph of the job. */
    Reply askGraph(boolean isDrawing) throws NoAnswer, InterruptedException {
        var reply = ask("GET", isDrawing ? "/graph.svg" : "/graph", "");
        if (!isOfNode(reply)) {
            return reply;
        }
        var graph = askNode(Json.body("job_graph"));
        return graph.isOk()
                ? new Reply(
                        OK, parsed(graph.body).path(isDrawing ? "svg" : "text").asText())
                : graph;
    }

    /** A node has other things at these paths, or nothing: it takes messages. */
    private static boolean isOfNode(Reply reply) {
        var json = parsed(reply.body);
        return json.has("node") || json.path("type").asText().equals("error");
    }

    /** Sends a message to a node. Of an error only the text is of interest, as of other servers' problems. */
    private Reply askNode(ObjectNode message) throws NoAnswer, InterruptedException {
        var reply = ask("POST", "/", Json.write(message));
        var json = parsed(reply.body);
        if (!json.path("type").asText().equals("error")) {
            return reply;
        }
        var problem = new Problem(json.path("text").asText());
        return new Reply(reply.status, new String(PROBLEMS.encode(problem), StandardCharsets.UTF_8));
    }

    private static JsonNode parsed(String text) {
        try {
            return Json.parse(text);
        } catch (JsonProcessingException e) {
            return MissingNode.getInstance();
        }
    }

    private Reply ask(String method, String path, String content) throws NoAnswer, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create(base + path))
                .method(
                        method,
                        content.isEmpty()
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofString(content))
                .timeout(PATIENCE);
        credentials.token().ifPresent(token -> request.header("Authorization", "Bearer " + token));
        var builder =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECT_PATIENCE);
        credentials.sslContext().ifPresent(builder::sslContext);
        try (var client = builder.build()) {
            var response = client.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
            try (var body = response.body()) {
                byte[] bytes = body.readNBytes(MAX_BYTES + 1);
                if (bytes.length > MAX_BYTES) {
                    throw stranger(response.statusCode());
                }
                return new Reply(response.statusCode(), new String(bytes, StandardCharsets.UTF_8));
            }
        } catch (ConnectException e) {
            throw new NoAnswer(
                    "no answer from " + base + ": check that the job runs with HTTP, as rescaling --http 8080 does, or"
                            + " name another URL with --at or GYRE_JOB");
        } catch (HttpTimeoutException e) {
            throw new NoAnswer("no answer from " + base + " (" + e.getMessage()
                    + "): the request may still be carried out; see job status");
        } catch (SSLException e) {
            throw new NoAnswer("TLS with " + base + " failed (" + e.getMessage() + "): check that the server uses TLS,"
                    + " that its certificate is for this host and from the authority in --tls-ca, and that it accepts"
                    + " the certificate in --tls-cert, if you gave one");
        } catch (IOException e) {
            var hint = "http".equalsIgnoreCase(base.getScheme()) ? ". If the server uses TLS, use an https URL" : "";
            throw new NoAnswer("the connection to " + base + " broke (" + e.getMessage()
                    + "): the request may have been carried out; see job status" + hint);
        }
    }

    /** Decodes a reply. */
    Told told(Reply reply) throws NoAnswer {
        byte[] json = reply.body().getBytes(StandardCharsets.UTF_8);
        try {
            return new Told.Answered(ANSWERS.decode(json));
        } catch (IllegalArgumentException none) {
            // Then it is what the server says.
        }
        try {
            return new Told.Troubled(PROBLEMS.decode(json));
        } catch (IllegalArgumentException none) {
            throw stranger(reply.status());
        }
    }

    private NoAnswer stranger(int status) {
        return new NoAnswer("the server at " + base + " is not a Gyre job (HTTP " + status
                + ", unknown response format): name another URL with --at or GYRE_JOB");
    }
}
