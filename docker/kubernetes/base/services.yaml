# The service for peers. It includes a pod that is not ready, because the node needs its peers to become ready.
apiVersion: v1
kind: Service
metadata: { name: p2p }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: quorate }
  ports: [{ name: p2p, port: 26601 }]
---
# The service for clients. It includes the pod only while the node is ready.
apiVersion: v1
kind: Service
metadata: { name: rpc }
spec:
  selector: { app: quorate }
  ports: [{ name: rpc, port: 26600 }]
---
# The service for Prometheus. It includes a pod that is not ready, so that a halted node is still monitored.
apiVersion: v1
kind: Service
metadata: { name: metrics, labels: { app: quorate-metrics } }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: quorate }
  ports: [{ name: rpc, port: 26600 }]
