apiVersion: apps/v1
kind: StatefulSet
metadata: { name: validator }
spec:
  serviceName: p2p
  # Never more: a key votes in one place.
  replicas: 1
  # A pod that never becomes ready is replaced as soon as the manifest is mended.
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: quorate } }
  template:
    # `votes` is for the budget for disruptions: an observer has the first label only.
    metadata: { labels: { app: quorate, votes: "yes" } }
    spec:
      # They would set variables for each service, and those of one named quorate-… look like the node's own.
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
          # The node refuses keys that its group can read, and those of a Secret are. A key without its vote record must
          # not vote (R47), and nobody but its operator knows whether this is its first start: so the record is handed over.
          command:
            - sh
            - -ec
            - |
              trap 'exit 1' TERM
              install -m 400 /member/*.json keys/
              cp /consortium/genesis.json genesis.json
              if ls keys | grep -q ^consensus && ! test -e data; then
                  echo "This key lacks its vote record. At its first start: hand-over.sh. After that: it never votes again."
                  until test -e data; do sleep 1; done
              fi
          securityContext: &confined
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          resources: &resources
            requests: { cpu: 500m, memory: 1Gi }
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
          # It answers once the ledger is open. That takes long when the store is made again from the journal: up to a day.
          startupProbe: { httpGet: { path: /livez, port: rpc }, periodSeconds: 5, failureThreshold: 17280 }
          # Says nothing of peers and blocks: a halted node that is started again is still halted.
          livenessProbe: { httpGet: { path: /livez, port: rpc }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          # Neither halted nor behind, and it hears a quorum. Only clients are kept away; peers and Prometheus reach it all the time.
          readinessProbe: { httpGet: { path: "/readyz?quorum=true", port: rpc }, periodSeconds: 5, timeoutSeconds: 5 }
          securityContext: *confined
          resources: *resources
          volumeMounts: [*home, *keys]
      volumes:
        # In memory: who copies the volume has no key.
        - { name: keys, emptyDir: { medium: Memory, sizeLimit: 1Mi } }
        - { name: member, secret: { secretName: validator-keys } }
        - { name: consortium, configMap: { name: genesis } }
  volumeClaimTemplates:
    - metadata: { name: home }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 50Gi } }
