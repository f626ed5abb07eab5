package dev.gyre.operator.kube;

import io.fabric8.kubernetes.api.model.ConfigMap;

/**
 * How a job's cluster comes into being.
 *
 * @param founders the number of replicas with which the job was created
 * @param done whether the job has run. From then on no node may found a cluster, because a majority of the founders
 *     that lost their volumes would otherwise start a second one
 */
record Founding(int founders, boolean done) {
    static final String WORKERS = "GYRE_WORKERS";
    static final String JOIN = "GYRE_JOIN";

    static Founding of(ConfigMap stored) {
        var data = stored.getData();
        return new Founding(Integer.parseInt(data.get(WORKERS)), Boolean.parseBoolean(data.get(JOIN)));
    }
}
