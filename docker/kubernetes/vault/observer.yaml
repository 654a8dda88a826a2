apiVersion: apps/v1
kind: StatefulSet
metadata: { name: vault }
spec:
  serviceName: vault-metrics
  # Each vault needs its own key, so deploy a second copy of these manifests instead of a second replica.
  replicas: 1
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: quorate-vault } }
  template:
    metadata: { labels: { app: quorate-vault } }
    spec:
      enableServiceLinks: false
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      initContainers:
        - name: prepare
          image: quorate
          imagePullPolicy: IfNotPresent
          workingDir: /quorate
          # The keys are copied because a Secret's files are readable by the group, and the node rejects such key files.
          command:
            - sh
            - -ec
            - |
              install -m 400 /member/network.json keys/
              install -m 400 /member/vault.key /member/certificate.pem /member/key.pem secrets/
              install -m 600 /member/tokens.toml /settings/config.toml /consortium/genesis.json .
          securityContext: &confined
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          resources: &resources
            # The request is the default memory budget. If you set QUORATE_MEMORY_BYTES, keep the limit a third above it.
            requests: { cpu: 500m, memory: 1536Mi }
            limits: { memory: 2Gi }
          volumeMounts:
            - &home { name: home, mountPath: /quorate }
            - &keys { name: keys, mountPath: /quorate/keys }
            - &secrets { name: secrets, mountPath: /quorate/secrets }
            - { name: member, mountPath: /member, readOnly: true }
            - { name: settings, mountPath: /settings, readOnly: true }
            - { name: consortium, mountPath: /consortium, readOnly: true }
      containers:
        - name: node
          image: quorate
          imagePullPolicy: IfNotPresent
          env:
            - { name: SERVICE, value: vault-rpc }
            - { name: NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            - { name: QUORATE_RPC_HOSTS, value: "$(SERVICE),$(SERVICE).$(NAMESPACE),$(SERVICE).$(NAMESPACE).svc,$(SERVICE).$(NAMESPACE).svc.cluster.local" }
          ports:
            - { name: rpc, containerPort: 26600 }
            - { name: vault, containerPort: 26700 }
          startupProbe: { httpGet: { path: /livez, port: rpc, scheme: HTTPS }, periodSeconds: 5, failureThreshold: 17280 }
          livenessProbe: { httpGet: { path: /livez, port: rpc, scheme: HTTPS }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          readinessProbe: { httpGet: { path: "/readyz?min_peers=1", port: rpc, scheme: HTTPS }, periodSeconds: 5, timeoutSeconds: 5 }
          securityContext: *confined
          resources: *resources
          volumeMounts: [*home, *keys, *secrets, { name: private, mountPath: /quorate/private }]
      volumes:
        # The keys stay in memory, so a copy of a persistent volume does not contain them.
        - { name: keys, emptyDir: { medium: Memory, sizeLimit: 1Mi } }
        - { name: secrets, emptyDir: { medium: Memory, sizeLimit: 1Mi } }
        - { name: member, secret: { secretName: vault-keys } }
        - { name: settings, configMap: { name: vault-config } }
        - { name: consortium, configMap: { name: genesis } }
  volumeClaimTemplates:
    - metadata: { name: home }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 50Gi } }
    # The private records. Use an encrypted storage class, and take no snapshots, because they keep erased records.
    - metadata: { name: private }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 50Gi } }
