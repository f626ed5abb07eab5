package dev.gyre.operator.story;

import dev.gyre.operator.GyreOperator;
import java.io.IOException;
import java.net.InetSocketAddress;

/** The operator for pods that share one IP address, and therefore each have a port of their own. */
public final class LoopbackOperator {
    private LoopbackOperator() {}

    public static void main(String[] arguments) throws IOException {
        GyreOperator.run(pod -> new InetSocketAddress(
                pod.getStatus().getPodIP(),
                Integer.parseInt(pod.getMetadata().getAnnotations().get(Kubelet.PORT))));
    }
}
