package dev.gyre.stream.routes;

/** An invalid request. The message is sent to the client, and says what is wrong and how to correct it. */
final class BadRequest extends Exception {
    private static final long serialVersionUID = 1L;

    BadRequest(String problem) {
        super(problem, null, false, false);
    }
}
