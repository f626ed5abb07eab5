apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: "${name}"
spec:
  podSelector:
    matchLabels:
      gyre.dev/job: "${name}"
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              gyre.dev/job: "${name}"
        - podSelector:
            matchLabels:
              gyre.dev/client-of: "${name}"
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: "${operatorNamespace}"
          podSelector:
            matchLabels:
              app.kubernetes.io/name: gyre-operator
      ports:
        - port: 7000
        - port: 8443
    # Metrics need no credentials. The kubelet's probes need no rule.
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
      ports:
        - port: 8080
