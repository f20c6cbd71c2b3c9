{{- if .Values.ingress.enabled -}}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "assize.labels" (dict "root" . "part" "ingress") | nindent 4 }}
  annotations: {{- toYaml .Values.ingress.annotations | nindent 4 }}
spec:
  {{- with .Values.ingress.className }}
  ingressClassName: {{ . | quote }}
  {{- end }}
  tls:
    - hosts: [{{ .Values.host | quote }}]
      {{- with .Values.ingress.tlsSecret }}
      secretName: {{ . | quote }}
      {{- end }}
  rules:
    - host: {{ .Values.host | quote }}
      http:
        paths:
          {{- /* Runners outside the cluster also get the runners' servers, with both protocols. */}}
          {{- range $path, $part := dict "/" "site" "/api/v1/runner" "runner-api" "/v0/runners" "runner-api" }}
          - path: {{ $path }}
            pathType: Prefix
            backend:
              service:
                name: {{ $.Release.Name }}-{{ $part }}
                port: {name: http}
          {{- end }}
{{- end }}
