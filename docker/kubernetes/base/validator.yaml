apiVersion: apps/v1
kind: StatefulSet
metadata: { name: validator }
spec:
  serviceName: p2p
  # Never run more than one replica, because two nodes with the same key can sign conflicting votes.
  replicas: 1
  # With this policy, a corrected manifest replaces a pod even if that pod never became ready.
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: quorate } }
  template:
    # The PodDisruptionBudget selects validators by the label `votes`. Give an observer only the label `app`.
    metadata: { labels: { app: quorate, votes: "yes" } }
    spec:
      # Service links set environment variables. Those of a service named quorate-… would look like the node's settings.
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
          # A consensus key must not vote without its vote log. Only the operator knows whether an empty volume is new or
          # was lost, so the pod waits until the operator provides the vote log with hand-over.sh.
          command:
            - sh
            - -ec
            - |
              trap 'exit 1' TERM
              install -m 400 /member/*.json keys/
              cp /consortium/genesis.json genesis.json
              if ls keys | grep -q ^consensus && ! test -e data; then
                  echo "Waiting for the vote log (vote record) of this key. If the key is new, run hand-over.sh. If the volume was lost, rotate the keys."
                  until test -e data; do sleep 1; done
              fi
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
            - { name: member, mountPath: /member, readOnly: true }
            - { name: consortium, mountPath: /consortium, readOnly: true }
      containers:
        - name: node
          image: quorate
          imagePullPolicy: IfNotPresent
          env:
            - { name: SERVICE, value: rpc }
            - { name: NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            - { name: QUORATE_RPC_HOSTS, value: "$(SERVICE),$(SERVICE).$(NAMESPACE),$(SERVICE).$(NAMESPACE).svc,$(SERVICE).$(NAMESPACE).svc.cluster.local" }
          ports:
            - { name: rpc, containerPort: 26600 }
            - { name: p2p, containerPort: 26601 }
          # The node responds once its ledger is open. This probe allows a day, because rebuilding the state store can be slow.
          startupProbe: { httpGet: { path: /livez, port: rpc }, periodSeconds: 5, failureThreshold: 17280 }
          # This probe ignores peers and blocks, because a restart does not repair a halted node.
          livenessProbe: { httpGet: { path: /livez, port: rpc }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          # The node is ready if it is neither halted nor behind, and a quorum is voting. Readiness affects only clients.
          readinessProbe: { httpGet: { path: "/readyz?quorum=true", port: rpc }, periodSeconds: 5, timeoutSeconds: 5 }
          securityContext: *confined
          resources: *resources
          volumeMounts: [*home, *keys]
      volumes:
        # The keys stay in memory, so a copy of the persistent volume does not contain them.
        - { name: keys, emptyDir: { medium: Memory, sizeLimit: 1Mi } }
        - { name: member, secret: { secretName: validator-keys } }
        - { name: consortium, configMap: { name: genesis } }
  volumeClaimTemplates:
    - metadata: { name: home }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 50Gi } }
