# Exposes the peer port to the other members' validators, which dial the address in this validator's descriptor.
# The node authenticates them by their network keys.
apiVersion: v1
kind: Service
metadata: { name: peers }
spec:
  type: LoadBalancer
  publishNotReadyAddresses: true
  selector: { app: quorate }
  ports: [{ name: p2p, port: 26601 }]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: peers }
spec:
  podSelector: { matchLabels: { app: quorate } }
  policyTypes: [Ingress]
  ingress: [{ ports: [{ port: 26601 }] }]
