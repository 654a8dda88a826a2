# Admits clients and Prometheus from namespaces with this label:  kubectl label namespace NAME quorate-clients=yes
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: clients }
spec:
  podSelector: { matchLabels: { app: quorate } }
  policyTypes: [Ingress]
  ingress:
    - from: [{ namespaceSelector: { matchLabels: { quorate-clients: "yes" } } }]
      ports: [{ port: 26600 }]
