{{- $labels := include "assize.labels" (dict "root" . "part" "migrate") -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-migrate
  labels: {{- $labels | nindent 4 }}
  annotations:
    # If it fails, Helm changes nothing else, and the Job stays for its log.
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 2
  template:
    metadata:
      labels: {{- $labels | nindent 8 }}
    spec:
      {{- include "assize.serverPod" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: migrate
          {{- include "assize.serverContainer" . | nindent 10 }}
            {{- include "assize.database" .Values.secrets.owner | nindent 12 }}
          command: [env, ASSIZE_DB_STATEMENT_MS=0, assize, migrate]
          resources: {{- toYaml .Values.commands.resources | nindent 12 }}
