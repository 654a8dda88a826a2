{{- $isValidator := eq .Values.role "validator" }}
{{- $selector := include "quorate.selector" . }}
{{- $settings := .Values.configMap | default (and .Values.config (include "quorate.name" (list . "config"))) }}
{{- $probe := "port: rpc" }}
{{- if .Values.api.clientCertificates }}{{ $probe = "port: probes" }}
{{- else if .Values.api.tls }}{{ $probe = "port: rpc, scheme: HTTPS" }}{{ end }}
{{- if and .Values.config .Values.configMap }}{{ fail "set either config or configMap, but not both" }}{{ end }}
{{- if and (regexMatch "(?m)^\\s*tls_certificate\\s*=" .Values.config) (not (or .Values.api.tls .Values.api.clientCertificates)) }}
{{- fail "config sets tls_certificate, so set api.tls too. Otherwise the probes fail" }}
{{- end }}
{{- if .Values.config }}
apiVersion: v1
kind: ConfigMap
metadata: { name: {{ $settings }} }
data:
  config.toml: {{ quote .Values.config }}
---
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: {{ include "quorate.name" (list . .Values.role) }} }
spec:
  serviceName: {{ include "quorate.name" (list . (ternary "p2p" "metrics" $isValidator)) }}
  # Never run more than one replica. Each node needs its own keys, and two nodes with the same key can sign conflicting votes.
  replicas: 1
  # With this policy, a corrected manifest replaces a pod even if that pod never became ready.
  podManagementPolicy: Parallel
  selector: { matchLabels: {{ $selector }} }
  template:
    metadata:
      # A PodDisruptionBudget can select the validators by the label `votes`.
      labels: {{ merge (fromJson $selector) (ternary (dict "votes" "yes") dict $isValidator) | toJson }}
      {{- with .Values.config }}
      annotations: { checksum/config: {{ sha256sum . | quote }} }
      {{- end }}
    spec:
      {{- include "quorate.pod" . | nindent 6 }}
      {{- with .Values.affinity }}
      affinity: {{ toJson . }}
      {{- end }}
      terminationGracePeriodSeconds: 60
      initContainers:
        - name: prepare
          {{- include "quorate.image" . | nindent 10 }}
          workingDir: /quorate
          command:
            - sh
            - -ec
            - |
              {{- .Files.Get "files/prepare.sh" | trim | nindent 14 }}
            - prepare
            - {{ ternary "open" "closed" .Values.api.open }}
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - { name: home, mountPath: /quorate }
            - { name: keys, mountPath: /quorate/keys }
            - { name: secrets, mountPath: /quorate/secrets }
            - { name: member, mountPath: /member, readOnly: true }
            - { name: files, mountPath: /files, readOnly: true }
            - { name: consortium, mountPath: /consortium, readOnly: true }
            {{- if $settings }}
            - { name: settings, mountPath: /settings, readOnly: true }
            {{- end }}
      containers:
        - name: node
          {{- include "quorate.image" . | nindent 10 }}
          env:
            - { name: SERVICE, value: {{ include "quorate.name" (list . "rpc") }} }
            - { name: NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            - name: QUORATE_RPC_HOSTS
              value: "$(SERVICE),$(SERVICE).$(NAMESPACE),$(SERVICE).$(NAMESPACE).svc,$(SERVICE).$(NAMESPACE).svc.cluster.local{{ range .Values.api.hosts }},{{ . }}{{ end }}"
            {{- if .Values.api.open }}
            - { name: QUORATE_RPC_OPEN, value: "true" }
            {{- end }}
            {{- if .Values.api.ethereum }}
            - { name: QUORATE_ETHEREUM_LISTEN, value: "0.0.0.0:8545" }
            {{- end }}
            {{- if .Values.api.clientCertificates }}
            - { name: QUORATE_PROBE_LISTEN, value: "0.0.0.0:26604" }
            {{- end }}
            {{- with .Values.env }}{{ include "quorate.env" . | trim | nindent 12 }}{{ end }}
          ports:
            - { name: rpc, containerPort: 26600 }
            {{- if include "quorate.acceptsPeers" . }}
            - { name: p2p, containerPort: 26601 }
            {{- end }}
            {{- if .Values.api.clientCertificates }}
            - { name: probes, containerPort: 26604 }
            {{- end }}
            {{- if .Values.api.ethereum }}
            - { name: ethereum, containerPort: 8545 }
            {{- end }}
            {{- if .Values.vault.enabled }}
            - { name: vault, containerPort: 26700 }
            {{- end }}
          # The node responds once its ledger is open. This probe allows a day, because rebuilding the state store can be slow.
          startupProbe: { httpGet: { path: /livez, {{ $probe }} }, periodSeconds: 5, failureThreshold: 17280 }
          # This probe ignores peers and blocks, because a restart does not repair a halted node.
          livenessProbe: { httpGet: { path: /livez, {{ $probe }} }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          # A node that is halted or behind is not ready. Readiness affects only clients.
          readinessProbe:
            httpGet: { path: "/readyz?{{ ternary "quorum=true" "min_peers=1" $isValidator }}", {{ $probe }} }
            periodSeconds: 5
            timeoutSeconds: 5
          resources: {{ toJson .Values.resources }}
          # The Secret with the keys is not mounted here, so that an intruder in the node cannot read the next keys.
          volumeMounts:
            - { name: home, mountPath: /quorate }
            - { name: keys, mountPath: /quorate/keys }
            - { name: secrets, mountPath: /quorate/secrets }
            - { name: files, mountPath: /files, readOnly: true }
            {{- if $settings }}
            - { name: settings, mountPath: /settings, readOnly: true }
            {{- end }}
            {{- if .Values.vault.enabled }}
            - { name: private, mountPath: /quorate/private }
            {{- end }}
      volumes:
        # The keys stay in memory, so a copy of a persistent volume does not contain them.
        - { name: keys, emptyDir: { medium: Memory, sizeLimit: 1Mi } }
        - { name: secrets, emptyDir: { medium: Memory, sizeLimit: 1Mi } }
        - name: member
          secret:
            secretName: {{ .Values.secrets.keys | default (include "quorate.name" (list . "keys")) }}
            {{- if .Values.env.QUORATE_SIGNER }}
            optional: true
            {{- end }}
        - name: files
          projected:
            sources:
              {{- range .Values.secrets.files | default (list (include "quorate.name" (list . "files"))) }}
              - secret: { name: {{ . }}, optional: true }
              {{- end }}
        - { name: consortium, configMap: { name: {{ .Values.genesisConfigMap }} } }
        {{- if $settings }}
        - { name: settings, configMap: { name: {{ $settings }} } }
        {{- end }}
  volumeClaimTemplates:
    - metadata: { name: home }
      spec: {{- include "quorate.claim" .Values.storage | nindent 8 }}
    {{- if .Values.vault.enabled }}
    # The private records. Use an encrypted storage class, and take no snapshots, because they keep erased records.
    - metadata: { name: private }
      spec: {{- include "quorate.claim" .Values.vault.storage | nindent 8 }}
    {{- end }}
