{{- /* Apart from the site: on cgroup v2, a task that exceeds the memory ends its whole container. */}}
{{- $labels := include "assize.labels" (dict "root" . "part" "tasks") -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-tasks
  labels: {{- $labels | nindent 4 }}
spec:
  replicas: {{ .Values.tasks.replicas }}
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    metadata:
      labels: {{- $labels | nindent 8 }}
    spec:
      {{- include "assize.serverPod" . | nindent 6 }}
      containers:
        - name: worker
          {{- include "assize.serverContainer" . | nindent 10 }}
            {{- include "assize.database" .Values.secrets.site | nindent 12 }}
          command: [sh, -c, "assize collectstatic --noinput && exec assize work"]
          resources: {{- toYaml .Values.tasks.resources | nindent 12 }}
