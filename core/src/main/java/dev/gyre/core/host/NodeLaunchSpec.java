package dev.gyre.core.host;

import dev.gyre.core.ServiceFactory;
import dev.gyre.core.codec.PayloadTypes;
import java.util.List;

/** What a node is to do. */
record NodeLaunchSpec<M, S>(PayloadTypes<M> types, ServiceFactory<M, S> factory, List<String> arguments) {}
