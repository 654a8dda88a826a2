# One release runs one node. docs/operating/kubernetes.md has the steps. NAME stands for the release's name.

# `validator` or `observer`.
role: validator

image:
  repository: quorate
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

secrets:
  # The Secret with the node's keys, which the pod reads when it starts. Default: NAME-keys. It is optional with a remote signer.
  keys: ""
  # Secrets whose changes reach the running node. `tokens.toml`, `webhooks.toml` and `config.toml` go into the node directory, and
  # other files, such as certificates, into its `secrets/`. A Secret that does not exist is skipped. Default: [NAME-files].
  files: []

# The ConfigMap with genesis.json.
genesisConfigMap: genesis
# The text of config.toml. A change restarts the node.
config: ""
# The name of your own ConfigMap with config.toml, instead of `config`.
configMap: ""
# Further settings as environment variables, such as QUORATE_TRUST.
env: {}

api:
  # Whether the API needs no token while the node has never had tokens or single sign-on. Client certificates still apply.
  open: false
  # Whether the indexer and Prometheus may send their tokens without TLS, for example because a service mesh encrypts the traffic.
  allowHttpToken: false
  # Set this if config.toml sets `tls_certificate`.
  tls: false
  # Set this if config.toml sets `tls_client_ca`. The probes then use their own port, because the kubelet has no certificate.
  clientCertificates: false
  # Host names that clients use, in addition to those of the service NAME-rpc.
  hosts: []
  # Whether the node serves the Ethereum API on port 8545.
  ethereum: false

# The service through which other members reach the peer port.
peers:
  # `LoadBalancer`, `NodePort` or `ClusterIP`, or `none` for a node that only dials out.
  serviceType: LoadBalancer
  annotations: {}

# A change of the size needs the steps of "Grow a volume" in docs/operating/kubernetes.md.
storage:
  size: 50Gi
  className: ""

# A vault for private data. It also needs a [vault] table in config.toml, and vault.key in the Secret with the keys.
vault:
  enabled: false
  serviceType: LoadBalancer
  # Use an encrypted storage class, and take no snapshots, because they keep erased records.
  storage:
    size: 50Gi
    className: ""

# The request is the default memory budget for this limit. If you set QUORATE_MEMORY_BYTES, keep the limit a third above it.
resources:
  requests: { cpu: 500m, memory: 1536Mi }
  limits: { memory: 2Gi }

# The image runs under any user id. On OpenShift, set runAsUser, runAsGroup and fsGroup to null. With runAsUser and
# backups, the pods share one SELinux level, which `seLinuxOptions: { level: … }` overrides.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }

nodeSelector: {}
tolerations: []
affinity: {}

# `quorate index`, which copies the chain into PostgreSQL.
indexer:
  enabled: false
  # The Secret with the keys `database` (a URL) and `token`. Its files are also in /secrets. Default: NAME-indexer.
  secret: ""
  # Further environment variables, such as QUORATE_TLS_CA, or QUORATE_RPC to follow another node.
  env: {}
  resources:
    requests: { cpu: 100m, memory: 128Mi }
    limits: { memory: 1Gi }

# A job that writes a backup of the ledger to the volume NAME-backups, and verifies it.
backup:
  enabled: false
  # A cron schedule. Default: daily between 00:00 and 05:00, at a minute that follows from the release's name and namespace.
  schedule: ""
  # The number of verified backups to keep.
  keep: 7
  # The volume needs room for one more backup and for a restored ledger.
  storage:
    size: 100Gi
    className: ""
  resources:
    requests: { cpu: 100m, memory: 512Mi }
    limits: { memory: 2Gi }

monitoring:
  # A ServiceMonitor for the Prometheus Operator.
  serviceMonitor: false
  # The Secret whose key `token` holds a token with the right to read metrics. Default: NAME-metrics, unless the API is open.
  tokenSecret: ""
  # The ServiceMonitor's tlsConfig, if the API uses TLS.
  tlsConfig: {}
  # A PrometheusRule with the alerts, and a ConfigMap with the Grafana dashboards. Enable them in one release only.
  alerts: false
  dashboards: false
  # The labels by which your Prometheus selects the ServiceMonitor and the PrometheusRule.
  labels: {}

# Object names, by the part that follows `NAME-`, and the labels that select the node's pod. The Kustomize manifests set them.
names: {}
selectorLabels: {}
