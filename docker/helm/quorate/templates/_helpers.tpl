{{/* The name of an object. The argument is a list of the root context and the part after the release's name. */}}
{{- define "quorate.name" -}}
{{- $root := first . -}}
{{- get $root.Values.names (last .) | default (printf "%s-%s" $root.Release.Name (last .)) -}}
{{- end -}}

{{/* The labels that select the node's pod, as a YAML flow mapping. */}}
{{- define "quorate.selector" -}}
{{- .Values.selectorLabels | default (dict "app" "quorate" "member" .Release.Name) | toJson -}}
{{- end -}}

{{- define "quorate.image" -}}
image: {{ list .Values.image.repository .Values.image.tag | compact | join ":" | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
{{- end -}}

{{/* A number that is constant for a release, and differs between releases and namespaces. */}}
{{- define "quorate.releaseNumber" -}}
{{- printf "%s/%s" .Release.Namespace .Release.Name | sha256sum | adler32sum -}}
{{- end -}}

{{/*
The pods' security context. Under SELinux, a pod without a level gets a random one, and its volumes are relabelled for it. The
backup job would so lock the node out of its own volume. Without runAsUser, OpenShift gives a namespace's pods one level.
*/}}
{{- define "quorate.podSecurityContext" -}}
{{- $context := deepCopy .Values.podSecurityContext -}}
{{- if and .Values.backup.enabled (not (kindIs "invalid" $context.runAsUser)) -}}
{{- $number := include "quorate.releaseNumber" . -}}
{{- $level := printf "s0:c%d,c%d" (mod $number 509) (add 512 (mod $number 503)) -}}
{{- $context = merge $context (dict "seLinuxOptions" (dict "level" $level)) -}}
{{- end -}}
{{- toYaml $context -}}
{{- end -}}

{{/* The settings that all pods share. */}}
{{- define "quorate.pod" -}}
# Service links set environment variables. Those of a service named quorate-… would look like the node's settings.
enableServiceLinks: false
automountServiceAccountToken: false
securityContext: {{- include "quorate.podSecurityContext" . | nindent 2 }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets: {{ toJson . }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{ toJson . }}
{{- end }}
{{- end -}}

{{- define "quorate.env" -}}
{{- range $name, $value := . }}
- { name: {{ quote $name }}, value: {{ quote $value }} }
{{- end }}
{{- end -}}

{{/* The specification of a volume claim. The argument is a `storage` value. */}}
{{- define "quorate.claim" -}}
accessModes: [ReadWriteOnce]
resources: { requests: { storage: {{ .size }} } }
{{- with .className }}
storageClassName: {{ quote . }}
{{- end }}
{{- end -}}

{{/* Whether other nodes can dial the peer port. */}}
{{- define "quorate.acceptsPeers" -}}
{{- if or (eq .Values.role "validator") (ne .Values.peers.serviceType "none") }}yes{{ end -}}
{{- end -}}

{{/* Fails if a client would send its token to the node without TLS. The argument is a list of the root context and the client's name. */}}
{{- define "quorate.checkToken" -}}
{{- $api := (first .).Values.api -}}
{{- if not (or $api.tls $api.clientCertificates $api.allowHttpToken) -}}
{{- fail (printf "%s would send its token over plain HTTP. Set up api.tls, or set api.allowHttpToken if you trust the network" (last .)) -}}
{{- end -}}
{{- end -}}
