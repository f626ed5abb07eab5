# Alerts on the meters of the operator; see docs/reference/kubernetes.md. They work while a job has no pod to scrape.
groups:
  - name: gyre-operator
    rules:
      - alert: GyreOperatorDown
        expr: >-
          absent(gyre_kube_jobs)
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Gyre's operator has not been scraped for ten minutes."
          description: "Jobs keep running, but they are not scaled, upgraded or saved, and the other alerts of this group cannot fire."
      - alert: GyreJobUnavailable
        expr: >-
          gyre_kube_job_condition{condition="Available"} == 0 and ignoring (condition) gyre_kube_job_should_run == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Job {{ $labels.job_namespace }}/{{ $labels.of }} has not been running for five minutes."
          description: "Its pods may all be gone. The conditions in \"kubectl describe gyrejob\" give the reason."
      - alert: GyreJobDegraded
        expr: >-
          gyre_kube_job_condition{condition="Degraded"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Job {{ $labels.job_namespace }}/{{ $labels.of }} is degraded."
          description: "It may have been rolled back, or may commit no snapshots or savepoints. \"kubectl describe gyrejob\" gives the reason."
      - alert: GyreJobLacksWorkers
        expr: >-
          gyre_kube_job_workers < gyre_kube_job_replicas and gyre_kube_job_workers > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Job {{ $labels.job_namespace }}/{{ $labels.of }} has fewer workers than its spec or its autoscaler asks for."
          description: "Check why its pods are not ready, and make room for them."
