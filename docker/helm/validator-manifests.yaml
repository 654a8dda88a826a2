# The values for the Kustomize manifests `base` and `member`. Clusters run these names and labels, so they must not change.
selectorLabels: { app: quorate }
names:
  { validator: validator, p2p: p2p, rpc: rpc, metrics: metrics, clients: clients, peers: peers, keys: validator-keys, files: validator-files }
