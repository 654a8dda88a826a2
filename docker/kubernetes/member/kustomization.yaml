# One validator in its member's own cluster. See docs/operating/kubernetes.md for the steps.
resources: [../base, peers.yaml]
