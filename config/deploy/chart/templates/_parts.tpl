{{/* The labels of one part. Takes `root` and `part`. A Deployment's selector cannot change, so they hold no version. */}}
{{- define "assize.labels" -}}
app.kubernetes.io/name: assize
app.kubernetes.io/instance: {{ .root.Release.Name | quote }}
app.kubernetes.io/component: {{ .part }}
{{- end }}

{{/* What every pod has. */}}
{{- define "assize.pod" -}}
automountServiceAccountToken: false
# A Service named assize-site would otherwise add variables that look like settings.
enableServiceLinks: false
{{- with .Values.images.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . | quote }}
  {{- end }}
{{- end }}
{{- end }}

{{/* A container's variables, from a map. Kubernetes would read $(NAME) and $$ in a value. */}}
{{- define "assize.variables" -}}
{{- range $name, $value := . }}
- name: {{ $name | quote }}
  value: {{ $value | replace "$" "$$" | quote }}
{{- end }}
{{- end }}

{{/* What a pod of the server's image has, beside its container. */}}
{{- define "assize.serverPod" -}}
{{ include "assize.pod" . }}
securityContext:
  runAsNonRoot: true
  runAsUser: 990
  seccompProfile: {type: RuntimeDefault}
  {{- if .dataClaim }}
  fsGroup: 990
  fsGroupChangePolicy: OnRootMismatch
  {{- end }}
# Only backups must outlive the pod: stored files are in S3.
volumes:
  {{- if .dataClaim }}
  - {name: data, persistentVolumeClaim: {claimName: {{ .dataClaim | quote }}}}
  {{- else }}
  - {name: data, emptyDir: {}}
  {{- end }}
  - {name: tmp, emptyDir: {}}
{{- end }}

{{/* What a container of the server's image has. It ends with `env`, so that more variables can follow. */}}
{{- define "assize.serverContainer" -}}
{{- $hosts := printf "%s,%s-runner-api" .Values.host .Release.Name }}
{{- $defaults := dict "ASSIZE_PUBLIC_URL" (printf "https://%s" .Values.host) "ASSIZE_PROXIES" "1" }}
{{- with .Values.settings.ASSIZE_HOSTS }}
  {{- $hosts = printf "%s,%s" $hosts . }}
{{- end }}
{{- $settings := mergeOverwrite $defaults .Values.settings (dict "ASSIZE_HOSTS" $hosts) -}}
image: {{ .Values.images.server | quote }}
imagePullPolicy: {{ .Values.images.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
volumeMounts:
  - {name: data, mountPath: /var/lib/assize}
  - {name: tmp, mountPath: /tmp}
envFrom:
  - secretRef: {name: {{ .Values.secrets.site | quote }}}
env:
  {{- include "assize.variables" $settings | trim | nindent 2 }}
  # Required by name. Without a bucket, a pod would keep submissions in its own folder, and lose them.
  - name: ASSIZE_S3_BUCKET
    valueFrom:
      secretKeyRef: {name: {{ .Values.secrets.site | quote }}, key: ASSIZE_S3_BUCKET}
{{- end }}

{{/* The variable DATABASE_URL. Takes a Secret's name. Required, because without it a pod would start a database of its own. */}}
{{- define "assize.database" -}}
- name: DATABASE_URL
  valueFrom:
    secretKeyRef: {name: {{ . | quote }}, key: DATABASE_URL}
{{- end }}
