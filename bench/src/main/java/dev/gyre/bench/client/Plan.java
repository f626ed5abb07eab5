package dev.gyre.bench.client;

import java.io.Serializable;
import java.time.Duration;
import java.util.List;

/**
 * The settings of a {@link Trial}, which are the same for all contenders.
 *
 * @param rows the measurements, in their natural order
 * @param coldWindow the length of the load of a cold row
 * @param window the length of the load of a warm row
 * @param snapshotWindow the minimum length of a row that lasts until every server has taken a snapshot
 * @param warmUp the length of the load before the first warm row
 * @param clientWarmUp the length of the load on a cluster that serves only to warm up the client
 * @param rate the requests per second of the rows with a fixed rate
 * @param starts the minimum number of clusters on which {@link Row#START} and {@link Row#FAIL_OVER} are measured
 * @param jvmOptions additional options for servers that are JVMs
 */
record Plan(
        List<Row> rows,
        Duration coldWindow,
        Duration window,
        Duration snapshotWindow,
        Duration warmUp,
        Duration clientWarmUp,
        int rate,
        int starts,
        List<String> jvmOptions)
        implements Serializable {}
