package dev.gyre.bench.client;

/** The kinds of requests that a {@link Client} can be told to send. */
public enum Shape {
    /** The contender's usual requests, from one client. */
    ONE_CLIENT,

    /** Commands from {@link #CLIENTS} clients, each of which has one outstanding. They may share connections. */
    MANY_CLIENTS,

    /** Commands from {@link #CLIENTS} clients with connections of their own, as in separate applications. */
    MANY_CONNECTIONS,

    /** Linearizable queries from one client. */
    QUERIES,

    /** Linearizable queries from {@link #CLIENTS} clients, each of which has one outstanding. */
    MANY_QUERYING_CLIENTS,

    /** Commands that each publish an event, while another client has many watches. */
    WATCHED;

    /** The number of clients in the shapes that have many. */
    public static final int CLIENTS = 64;

    /** Returns whether the requests leave the state unchanged. */
    public boolean isQuery() {
        return this == QUERIES || this == MANY_QUERYING_CLIENTS;
    }

    /** Returns whether the requests come from {@link #CLIENTS} clients. */
    public boolean hasManyClients() {
        return this == MANY_CLIENTS || this == MANY_CONNECTIONS || this == MANY_QUERYING_CLIENTS;
    }
}
