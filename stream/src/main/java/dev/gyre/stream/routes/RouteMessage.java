package dev.gyre.stream.routes;

/** An HTTP request for a job, or its response, as a message. The host of a node wraps and unwraps them. */
public sealed interface RouteMessage permits JobRoute, RouteReply {}
