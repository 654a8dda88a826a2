{{- if .Values.indexer.enabled }}
{{- $labels := dict "app" "quorate-indexer" "member" .Release.Name | toJson }}
{{- $secret := .Values.indexer.secret | default (include "quorate.name" (list . "indexer")) }}
{{- $scheme := ternary "https" "http" (or .Values.api.tls .Values.api.clientCertificates) }}
{{- $node := printf "%s://%s.%s:26600" $scheme (include "quorate.name" (list . "rpc")) .Release.Namespace }}
{{- $defaults := dict "QUORATE_RPC" $node "QUORATE_ALLOW_HTTP_TOKEN" .Values.api.allowHttpToken }}
{{- if not (or .Values.api.open .Values.indexer.env.QUORATE_RPC) }}{{ include "quorate.checkToken" (list . "the indexer") }}{{ end }}
apiVersion: apps/v1
kind: Deployment
metadata: { name: {{ include "quorate.name" (list . "indexer") }} }
spec:
  # A database has one indexer at a time.
  replicas: 1
  strategy: { type: Recreate }
  selector: { matchLabels: {{ $labels }} }
  template:
    metadata: { labels: {{ $labels }} }
    spec:
      {{- include "quorate.pod" . | nindent 6 }}
      containers:
        - name: indexer
          {{- include "quorate.image" . | nindent 10 }}
          args: [index, --genesis, /consortium/genesis.json]
          env:
            - { name: QUORATE_DATABASE, valueFrom: { secretKeyRef: { name: {{ $secret }}, key: database } } }
            - { name: QUORATE_TOKEN, valueFrom: { secretKeyRef: { name: {{ $secret }}, key: token, optional: true } } }
            {{- include "quorate.env" (merge dict .Values.indexer.env $defaults) | trim | nindent 12 }}
          resources: {{ toJson .Values.indexer.resources }}
          volumeMounts:
            - { name: consortium, mountPath: /consortium, readOnly: true }
            - { name: secrets, mountPath: /secrets, readOnly: true }
      volumes:
        - { name: consortium, configMap: { name: {{ .Values.genesisConfigMap }} } }
        - { name: secrets, secret: { secretName: {{ $secret }} } }
{{- end }}
