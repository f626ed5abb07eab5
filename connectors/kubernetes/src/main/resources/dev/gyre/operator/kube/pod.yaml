metadata:
  labels:
    app.kubernetes.io/name: gyre-job
    app.kubernetes.io/instance: "${name}"
    gyre.dev/job: "${name}"
  annotations:
    kubectl.kubernetes.io/default-container: job
spec:
  automountServiceAccountToken: false
  enableServiceLinks: false
  # Longer than GYRE_STOP_TIMEOUT, within which a node hands its state over to the others.
  terminationGracePeriodSeconds: 90
  securityContext:
    runAsNonRoot: true
    runAsUser: 10001
    runAsGroup: 10001
    fsGroup: 10001
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile:
      type: RuntimeDefault
  topologySpreadConstraints:
    - maxSkew: 1
      topologyKey: kubernetes.io/hostname
      whenUnsatisfiable: ScheduleAnyway
      labelSelector:
        matchLabels:
          gyre.dev/job: "${name}"
  containers:
    - name: job
      env:
        - name: POD_INDEX
          valueFrom:
            fieldRef:
              fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
        # Not the pod's name, because the id of a node must not begin with "c".
        - {name: GYRE_NODE, value: "n$(POD_INDEX)"}
        - {name: GYRE_CLUSTER, value: "${name}"}
        - {name: GYRE_LISTEN, value: "0.0.0.0:7000"}
        - {name: GYRE_ADVERTISE, value: "${name}-$(POD_INDEX).${name}.${namespace}.svc:7000"}
        - {name: GYRE_HTTP, value: "0.0.0.0:8443"}
        - {name: GYRE_PROBES, value: "0.0.0.0:8080"}
        - {name: GYRE_DATA_DIR, value: /var/lib/gyre}
        - {name: GYRE_TLS_CERT, value: /etc/gyre/tls.crt}
        - {name: GYRE_TLS_KEY, value: /etc/gyre/tls.key}
        - {name: GYRE_TLS_CA, value: /etc/gyre/ca.crt}
        - {name: GYRE_AUTH_TOKENS, value: /etc/gyre/tokens}
        - {name: GYRE_DRAIN_TIMEOUT, value: "70"}
        - {name: GYRE_STOP_TIMEOUT, value: "80"}
      ports:
        - {name: gyre, containerPort: 7000}
        - {name: https, containerPort: 8443}
        - {name: probes, containerPort: 8080}
      startupProbe:
        httpGet: {path: /health/live, port: 8080}
        periodSeconds: 2
        failureThreshold: 150
      livenessProbe:
        httpGet: {path: /health/live, port: 8080}
        timeoutSeconds: 5
        failureThreshold: 6
      readinessProbe:
        httpGet: {path: /health/ready, port: 8080}
        periodSeconds: 2
        timeoutSeconds: 2
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop: [ALL]
      volumeMounts:
        - {name: data, mountPath: /var/lib/gyre}
        - {name: credentials, mountPath: /etc/gyre, readOnly: true}
        - {name: tmp, mountPath: /tmp}
  volumes:
    - name: credentials
      secret:
        secretName: "${name}-node"
        defaultMode: 288 # 0440
    - name: tmp
      emptyDir: {}
