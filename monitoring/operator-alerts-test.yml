# Run with: promtool test rules operator-alerts-test.yml
rule_files:
  - ../connectors/kubernetes/chart/alerts/operator.yml
tests:
  - name: a healthy job and a suspended one raise no alert
    interval: 1m
    input_series:
      - {series: 'gyre_kube_jobs{of="operator"}', values: 2x40}
      - {series: 'gyre_kube_job_condition{job_namespace="shop",condition="Available",of="sales"}', values: 1x40}
      - {series: 'gyre_kube_job_condition{job_namespace="shop",condition="Degraded",of="sales"}', values: 0x40}
      - {series: 'gyre_kube_job_should_run{job_namespace="shop",of="sales"}', values: 1x40}
      - {series: 'gyre_kube_job_replicas{job_namespace="shop",of="sales"}', values: 3x40}
      - {series: 'gyre_kube_job_workers{job_namespace="shop",of="sales"}', values: 3x40}
      - {series: 'gyre_kube_job_condition{job_namespace="shop",condition="Available",of="paused"}', values: 0x40}
      - {series: 'gyre_kube_job_should_run{job_namespace="shop",of="paused"}', values: 0x40}
      - {series: 'gyre_kube_job_replicas{job_namespace="shop",of="paused"}', values: 3x40}
      - {series: 'gyre_kube_job_workers{job_namespace="shop",of="paused"}', values: 0x40}
    promql_expr_test:
      - expr: ALERTS
        eval_time: 35m
        exp_samples: []

  - name: a job without pods, and one whose new pods find no room
    interval: 1m
    input_series:
      - {series: 'gyre_kube_jobs{of="operator"}', values: 2x20}
      - {series: 'gyre_kube_job_condition{job_namespace="shop",condition="Available",of="gone"}', values: 0x20}
      - {series: 'gyre_kube_job_should_run{job_namespace="shop",of="gone"}', values: 1x20}
      - {series: 'gyre_kube_job_condition{job_namespace="shop",condition="Degraded",of="sales"}', values: 1x20}
      - {series: 'gyre_kube_job_replicas{job_namespace="shop",of="sales"}', values: 6x20}
      - {series: 'gyre_kube_job_workers{job_namespace="shop",of="sales"}', values: 4x20}
    promql_expr_test:
      - expr: count by (alertname, of) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples:
          - {labels: '{alertname="GyreJobUnavailable",of="gone"}', value: 1}
          - {labels: '{alertname="GyreJobDegraded",of="sales"}', value: 1}
          - {labels: '{alertname="GyreJobLacksWorkers",of="sales"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="GyreOperatorDown"}', value: 1}
