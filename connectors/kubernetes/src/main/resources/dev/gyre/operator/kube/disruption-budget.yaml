apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: "${name}"
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      gyre.dev/job: "${name}"
