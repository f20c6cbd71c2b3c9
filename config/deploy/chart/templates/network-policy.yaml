{{- if .Values.networkPolicy.enabled -}}
{{- $runners := include "assize.labels" (dict "root" . "part" "runner") -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}-runners
  labels: {{- $runners | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- $runners | nindent 6 }}
  # There is no rule for Ingress, so nothing can call a runner.
  policyTypes: [Ingress, Egress]
  egress:
    - to:
        - podSelector:
            matchLabels: {{- include "assize.labels" (dict "root" . "part" "runner-api") | nindent 14 }}
      ports:
        - {protocol: TCP, port: 8000}
    - to: {{- toYaml .Values.networkPolicy.nameServers | nindent 8 }}
      ports:
        - {protocol: UDP, port: 53}
        - {protocol: TCP, port: 53}
{{- end }}
