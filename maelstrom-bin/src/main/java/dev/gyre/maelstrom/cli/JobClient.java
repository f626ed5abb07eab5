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
import dev.gyre.stream.control.SourceStatus;
import dev.gyre.stream.http.Problem;
import dev.gyre.stream.query.QueryMessage;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLException;

/**
 * An HTTP client for a running job. It talks to a {@link dev.gyre.stream.http.JobServer}, or to the HTTP port of a node
 * that runs the job. Each request first tries the server's route; if the reply shows that the peer is a node, the
 * request is sent again as a node message.
 */
final class JobClient {
    /** The connect timeout. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    /** The request timeout. It exceeds the server's own timeout, so that the server can report what is pending. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(150);

    /** The maximum size of a reply, ample for the SVG drawing of any realistic job. */
    private static final int MAX_BYTES = 16 << 20;

    private static final int OK = 200;
    private static final int UNAUTHORIZED = 401;
    private static final int CONFLICT = 409;
    private static final int GATEWAY_TIMEOUT = 504;

    private static final JsonRecords<Request> REQUESTS = JsonRecords.of(Request.class);

    private static final JsonRecords<Answer> ANSWERS = JsonRecords.of(Answer.class);
    private static final JsonRecords<SourceStatus> SOURCES = JsonRecords.of(SourceStatus.class);
    private static final JsonRecords<QueryMessage> QUERIES = JsonRecords.of(QueryMessage.class);
    private static final JsonRecords<Problem> PROBLEMS = JsonRecords.of(Problem.class);

    private final URI base;
    private final ClientCredentials credentials;
    private final Optional<String> job;

    /**
     * Creates a client.
     *
     * @param base the URL of the job, without a trailing slash
     * @param job the name of the job, if the node has several
     */
    JobClient(URI base, ClientCredentials credentials, Optional<String> job) {
        this.base = base;
        this.job = job;
        this.credentials = credentials;
    }

    /** Thrown if the server did not reply, or its reply was not that of a job. The message says what to do. */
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
    sealed interface Response {
        /** The job has answered. */
        record Answered(Answer answer) implements Response {}

        /** The request did not reach the job, or the job did not answer. */
        record Rejected(Problem problem) implements Response {}
    }

    /** Sends a control request to the job. */
    Reply ask(String method, String path, Request request) throws NoAnswer, InterruptedException {
        var message = Json.body("asked");
        message.set("request", parsed(new String(REQUESTS.encode(request), StandardCharsets.UTF_8)));
        return askServerOrNode(method, path, message);
    }

    /** Requests a savepoint in {@code folder}. */
    Reply askSavepoint(String folder) throws NoAnswer, InterruptedException {
        var path = "/savepoint?folder=" + encoded(folder);
        return askServerOrNode("POST", path, Json.body("job_savepoint").put("folder", folder));
    }

    private Reply askServerOrNode(String method, String path, ObjectNode message)
            throws NoAnswer, InterruptedException {
        var reply = ask(method, path, "");
        if (!isFromNode(reply)) {
            return reply;
        }
        long giveUpNanos = System.nanoTime() + REQUEST_TIMEOUT.toNanos();
        reply = askNode(addressed("for_job", message));
        while (reply.status == GATEWAY_TIMEOUT && System.nanoTime() - giveUpNanos < 0) {
            reply = askNode(addressed("for_job", message)); // safe to retry: the request id is the same
        }
        var answer = parsed(reply.body).path("answer");
        if (answer.isMissingNode()) {
            return reply;
        }
        boolean isRefused =
                List.of("refused", "failed").contains(answer.path("type").asText());
        if (answer instanceof ObjectNode status && status.path("type").asText().equals("standing")) {
            // A node has these fields in another reply, unless it is of an earlier release.
            var details = parsed(askNode(addressed("to_job", Json.body("job_status"))).body);
            if (details.path("sources").isArray()) {
                status.set("sources", details.path("sources"));
            }
            if (details.has("desiredWorkers")) {
                status.set("desiredWorkers", details.path("desiredWorkers"));
                status.set("workerNodes", details.path("workers"));
            }
        }
        return new Reply(isRefused ? CONFLICT : OK, Json.write(answer));
    }

    /** Sends a request about the nodes of a cluster, which a {@code JobServer} does not have. */
    Reply askCluster(ObjectNode message) throws NoAnswer, InterruptedException {
        if (!isFromNode(ask("GET", "/status", ""))) {
            throw new NoAnswer(
                    base + " is a job in one JVM, which has no nodes: give the --http address of a cluster's node");
        }
        return askNode(message);
    }

    /** Wraps a request in an envelope of the given type, if a job is named. */
    ObjectNode addressed(String envelope, ObjectNode request) {
        return job.map(name -> Json.body(envelope).put("job", name).<ObjectNode>set("request", request))
                .orElse(request);
    }

    /** Requests the job graph, as SVG if {@code isDrawing} is true and as text otherwise. */
    Reply askGraph(boolean isDrawing) throws NoAnswer, InterruptedException {
        var reply = ask("GET", isDrawing ? "/graph.svg" : "/graph", "");
        if (!isFromNode(reply)) {
            return reply;
        }
        var graph = askNode(addressed("to_job", Json.body("job_graph")));
        return graph.isOk()
                ? new Reply(
                        OK, parsed(graph.body).path(isDrawing ? "svg" : "text").asText())
                : graph;
    }

    /** Requests the committed state of a key. The keys are text, as {@link QueryMessage#parseKey} takes it. */
    Reply askQuery(String operator, String key, Optional<String> state, Optional<String> entry)
            throws NoAnswer, InterruptedException {
        var message = new QueryMessage.JobQuery(
                job.orElse(null),
                operator,
                QueryMessage.parseKey(key),
                state.orElse(null),
                entry.map(QueryMessage::parseKey).orElse(null));
        var path = "/query?operator=" + encoded(operator) + "&key=" + encoded(key)
                + state.map(name -> "&state=" + encoded(name)).orElse("")
                + entry.map(text -> "&entry=" + encoded(text)).orElse("");
        var reply = ask("GET", path, "");
        return isFromNode(reply) ? askNode(QUERIES.toTree(message)) : reply;
    }

    private static String encoded(String parameter) {
        return URLEncoder.encode(parameter, StandardCharsets.UTF_8);
    }

    /** Decodes the reply to a query that has succeeded. */
    QueryMessage.JobQueryOk queryAnswer(Reply reply) throws NoAnswer {
        try {
            if (QUERIES.decode(reply.body.getBytes(StandardCharsets.UTF_8)) instanceof QueryMessage.JobQueryOk answer) {
                return answer;
            }
        } catch (IllegalArgumentException e) {
            // Reported below, like any other message.
        }
        throw notAJob(reply.status);
    }

    /** Returns whether the reply came from a node, which answers these routes with its own status or an error. */
    private static boolean isFromNode(Reply reply) {
        var json = parsed(reply.body);
        return json.has("node") || json.path("type").asText().equals("error");
    }

    /** Sends a message to a node, and converts an error reply to the {@link Problem} that a job server would send. */
    private Reply askNode(ObjectNode message) throws NoAnswer, InterruptedException {
        var reply = ask("POST", "/", Json.write(message));
        var json = parsed(reply.body);
        if (!json.path("type").asText().equals("error")) {
            return reply;
        }
        var problem = new Problem(json.path("text").asText());
        return new Reply(reply.status, new String(PROBLEMS.encode(problem), StandardCharsets.UTF_8));
    }

    static JsonNode parsed(String text) {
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
                .timeout(REQUEST_TIMEOUT);
        credentials.token().ifPresent(token -> request.header("Authorization", "Bearer " + token));
        var builder =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECT_TIMEOUT);
        credentials.sslContext().ifPresent(builder::sslContext);
        try (var client = builder.build()) {
            var response = client.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
            try (var body = response.body()) {
                byte[] bytes = body.readNBytes(MAX_BYTES + 1);
                if (bytes.length > MAX_BYTES) {
                    throw notAJob(response.statusCode());
                }
                return new Reply(response.statusCode(), new String(bytes, StandardCharsets.UTF_8));
            }
        } catch (ConnectException e) {
            throw new NoAnswer("no answer from " + base
                    + ": check that the job is running and serves HTTP (through a JobServer, or a"
                    + " node's --http), or specify another URL with --at or GYRE_JOB");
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
    Response decode(Reply reply) throws NoAnswer {
        byte[] json = reply.body().getBytes(StandardCharsets.UTF_8);
        try {
            return new Response.Answered(ANSWERS.decode(json));
        } catch (IllegalArgumentException none) {
            // Not an answer of the job; try to decode it as a server error.
        }
        try {
            return new Response.Rejected(PROBLEMS.decode(json));
        } catch (IllegalArgumentException none) {
            throw notAJob(reply.status());
        }
    }

    /** Decodes the status of the sources in a reply to a status request. */
    List<SourceStatus> sources(Reply reply) throws NoAnswer {
        var sources = new ArrayList<SourceStatus>();
        for (var fields : parsed(reply.body).path("sources")) {
            var json = Json.body("source_status");
            fields.properties().forEach(field -> json.set(field.getKey(), field.getValue()));
            try {
                sources.add(SOURCES.decode(Json.write(json).getBytes(StandardCharsets.UTF_8)));
            } catch (IllegalArgumentException e) {
                throw notAJob(reply.status());
            }
        }
        return sources;
    }

    private NoAnswer notAJob(int status) {
        return new NoAnswer("the server at " + base + " is not a Gyre job (HTTP " + status
                + ", unknown response format): specify another URL with --at or GYRE_JOB");
    }
}
