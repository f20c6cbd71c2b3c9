{{- /* The commands of config/deploy/assize.cron. One that hangs is ended after `seconds`, so that the next can start. */}}
{{- $jobs := list
  (dict "name" "reap" "command" "reap" "schedule" "* * * * *" "seconds" 600)
  (dict "name" "audit-recent" "command" "audit --since-mark" "schedule" "*/5 * * * *" "seconds" 21600)
  (dict "name" "prune" "command" "prune" "schedule" "30 4 * * *" "seconds" 21600)
  (dict "name" "audit" "command" "audit" "schedule" "15 5 * * 0" "seconds" 86400)
}}
{{- with (.Values.backups | default dict).volumeClaim }}
  {{- $jobs = append $jobs (dict "name" "backup" "command" "backup --daily" "schedule" "0 3 * * *" "seconds" 21600 "claim" .) }}
{{- end }}
{{- range $jobs }}
{{- $labels := include "assize.labels" (dict "root" $ "part" .name) }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $.Release.Name }}-{{ .name }}
  labels: {{- $labels | nindent 4 }}
spec:
  schedule: {{ .schedule | quote }}
  concurrencyPolicy: Forbid
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 3
  jobTemplate:
    spec:
      backoffLimit: 0
      activeDeadlineSeconds: {{ .seconds }}
      template:
        metadata:
          labels: {{- $labels | nindent 12 }}
        spec:
          {{- include "assize.serverPod" (dict "Values" $.Values "Release" $.Release "dataClaim" .claim) | nindent 10 }}
          restartPolicy: Never
          containers:
            - name: {{ .name }}
              {{- include "assize.serverContainer" $ | nindent 14 }}
                {{- include "assize.database" $.Values.secrets.site | nindent 16 }}
              command: {{ printf "assize %s" .command | splitList " " | toJson }}
              resources: {{- toYaml $.Values.commands.resources | nindent 16 }}
{{- end }}
