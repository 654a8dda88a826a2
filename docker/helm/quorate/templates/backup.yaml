{{- if .Values.backup.enabled }}
{{- $backups := include "quorate.name" (list . "backups") }}
{{- $minute := mod (include "quorate.releaseNumber" .) 300 }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $backups }}
  annotations: { helm.sh/resource-policy: keep }
spec: {{- include "quorate.claim" .Values.backup.storage | nindent 2 }}
---
apiVersion: batch/v1
kind: CronJob
metadata: { name: {{ include "quorate.name" (list . "backup") }} }
spec:
  schedule: {{ .Values.backup.schedule | default (printf "%d %d * * *" (mod $minute 60) (div $minute 60)) | quote }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      template:
        metadata: { labels: { app: quorate-backup, member: {{ quote .Release.Name }} } }
        spec:
          {{- include "quorate.pod" . | nindent 10 }}
          restartPolicy: Never
          # The node's volume can be mounted only on the machine on which the node runs.
          affinity:
            podAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
                - topologyKey: kubernetes.io/hostname
                  labelSelector: { matchLabels: {{ include "quorate.selector" . }} }
          containers:
            - name: backup
              {{- include "quorate.image" . | nindent 14 }}
              workingDir: /backups
              # Only a verified backup gets the ending .backup, and only then are the oldest ones deleted.
              command:
                - sh
                - -ec
                - |
                  rm -rf unverified && mkdir unverified
                  quorate backup create --to unverified/new
                  quorate backup verify --from unverified/new --genesis /quorate/genesis.json --scratch unverified
                  mv unverified/new "$(date -u +%Y%m%dT%H%M%SZ).backup"
                  sync -f .
                  ls -r *.backup | tail -n +{{ add1 .Values.backup.keep }} | xargs -r rm
              resources: {{ toJson .Values.backup.resources }}
              volumeMounts:
                # The command changes nothing there, but cannot open the ledger on a read-only mount.
                - { name: home, mountPath: /quorate }
                - { name: backups, mountPath: /backups }
          volumes:
            - { name: home, persistentVolumeClaim: { claimName: home-{{ include "quorate.name" (list . .Values.role) }}-0 } }
            - { name: backups, persistentVolumeClaim: { claimName: {{ $backups }} } }
{{- end }}
