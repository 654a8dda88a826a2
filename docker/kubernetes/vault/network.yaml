# The service for the other members' vaults, which dial the address in this organisation's vault descriptor.
apiVersion: v1
kind: Service
metadata: { name: vault }
spec:
  type: LoadBalancer
  publishNotReadyAddresses: true
  selector: { app: quorate-vault }
  ports: [{ name: vault, port: 26700 }]
---
# The service for clients. It includes the pod only while the node is ready.
apiVersion: v1
kind: Service
metadata: { name: vault-rpc }
spec:
  selector: { app: quorate-vault }
  ports: [{ name: rpc, port: 26600 }]
---
# The service for Prometheus. It includes a pod that is not ready.
apiVersion: v1
kind: Service
metadata: { name: vault-metrics, labels: { app: quorate-metrics } }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: quorate-vault }
  ports: [{ name: rpc, port: 26600 }]
---
# Vaults authenticate each other by their keys, so their port is open to all. The API is open only to namespaces with this
# label:  kubectl label namespace NAME quorate-clients=yes
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: vault }
spec:
  podSelector: { matchLabels: { app: quorate-vault } }
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: 26700 }]
    - from: [{ namespaceSelector: { matchLabels: { quorate-clients: "yes" } } }]
      ports: [{ port: 26600 }]
