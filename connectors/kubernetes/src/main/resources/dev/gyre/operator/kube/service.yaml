apiVersion: v1
kind: Service
metadata:
  name: "${name}"
spec:
  clusterIP: None
  # Nodes must find each other before any of them is ready.
  publishNotReadyAddresses: true
  selector:
    gyre.dev/job: "${name}"
  ports:
    - {name: gyre, port: 7000}
    - {name: https, port: 8443}
    - {name: probes, port: 8080}
