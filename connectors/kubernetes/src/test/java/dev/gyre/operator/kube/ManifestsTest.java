package dev.gyre.operator.kube;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.gyre.operator.api.GyreJob;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ManifestsTest {
    private static Manifests manifests(String spec) {
        var job = new KubernetesSerialization().unmarshal("""
                metadata: {name: sales, namespace: shop}
                spec: {storage: {size: 1Gi}, %s}
                """.formatted(spec), GyreJob.class);
        return new Manifests(job, "operators");
    }

    private static PodTemplateSpec template(String spec) {
        return manifests(spec).statefulSet(3).getSpec().getTemplate();
    }

    private static String revision(String spec) {
        return String.valueOf(template(spec).getMetadata().getAnnotations().get(Manifests.REVISION));
    }

    @Test
    void onlyChangesThatReachThePodsStartARollout() {
        var revision = revision("image: a, args: [], replicas: 3");
        assertThat(revision("image: a, args: [], replicas: 6, suspend: true, autoscaler: {maxReplicas: 9}"))
                .isEqualTo(revision);
        assertThat(revision("image: a, args: [], podTemplate: {metadata: null}"))
                .isEqualTo(revision);
        assertThat(revision("image: b, args: []")).isNotEqualTo(revision);
        assertThat(revision("image: a, args: [x]")).isNotEqualTo(revision);
        assertThat(revision("image: a, args: [], snapshots: {location: 's3://b'}"))
                .isNotEqualTo(revision);
        assertThat(revision("image: a, args: [], podTemplate: {spec: {nodeSelector: {disk: ssd}}}"))
                .isNotEqualTo(revision);
    }

    @Test
    void aPodTemplateAddsToTheDefaultsAndOverridesThemByName() {
        var pod = template("""
                image: a, args: [], podTemplate: {spec: {
                  securityContext: {runAsUser: 7},
                  containers: [{name: sidecar, image: s}, {name: job, env: [{name: GYRE_STOP_TIMEOUT, value: '9'}]}]}}
                """.replace('\n', ' ')).getSpec();
        assertThat(pod.getSecurityContext().getRunAsUser()).isEqualTo(7);
        assertThat(pod.getSecurityContext().getRunAsNonRoot()).isTrue();
        assertThat(pod.getContainers()).extracting(Container::getImage).containsExactly("a", "s");
        var variables = pod.getContainers().getFirst().getEnv();
        assertThat(variables)
                .extracting(EnvVar::getName)
                .contains("GYRE_TLS_CERT")
                .doesNotHaveDuplicates();
        assertThat(variables).contains(new EnvVar("GYRE_STOP_TIMEOUT", "9", null));
    }

    @Test
    void aMalformedPodTemplateIsRefusedByName() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> template("image: a, args: [], podTemplate: {spec: {containers: 7}}"))
                .withMessageStartingWith("spec.podTemplate");
    }

    @Test
    void theFoundersStayTheSameAndAllNodesJoinOnceTheJobHasRun() {
        var founding = new Founding(2, true);
        var stored = manifests("image: a, args: [], replicas: 6").founding(founding);
        assertThat(stored.getData())
                .isEqualTo(Map.of(
                        "GYRE_PEERS", "n0=sales-0.sales.shop.svc:7000,n1=sales-1.sales.shop.svc:7000",
                        "GYRE_FOUNDERS", "n0,n1",
                        "GYRE_WORKERS", "2",
                        "GYRE_JOIN", "true"));
        assertThat(Founding.of(stored)).isEqualTo(founding);
    }
}
