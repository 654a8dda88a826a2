# Only Quorate pods in this namespace may connect to the peer port.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: validators }
spec:
  podSelector: { matchLabels: { app: quorate } }
  policyTypes: [Ingress]
  ingress:
    - from: [{ podSelector: { matchLabels: { app: quorate } } }]
      ports: [{ port: 26601 }]
---
# A network of four stops if two validators are down, so only one may be evicted at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: validators }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: quorate, votes: "yes" } }
