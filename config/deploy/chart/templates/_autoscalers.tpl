{{/* Both autoscalers keep one worker for each job of the fleet's demand. They take what fleets.yaml calls $scaled. */}}

{{- define "assize.hpa" -}}
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ .name }}
  labels: {{- .labels | nindent 4 }}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: {{ .name }}}
  minReplicas: {{ .fleet.minReplicas }}
  maxReplicas: {{ .fleet.maxReplicas }}
  behavior:
    scaleDown: {stabilizationWindowSeconds: {{ .fleet.scaleDownSeconds }}}
  metrics:
    - type: External
      external:
        metric:
          name: assize_fleet_demand
          selector:
            matchLabels: {fleet: {{ .fleetName | quote }}}
        target: {type: AverageValue, averageValue: {{ .fleet.workers | quote }}}
{{- end }}

{{- define "assize.keda" -}}
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: {{ .name }}
  labels: {{- .labels | nindent 4 }}
spec:
  scaleTargetRef: {name: {{ .name }}}
  minReplicaCount: {{ .fleet.minReplicas }}
  maxReplicaCount: {{ .fleet.maxReplicas }}
  pollingInterval: 10
  # KEDA stops the last pod, and Kubernetes' autoscaler the others.
  cooldownPeriod: {{ .fleet.scaleDownSeconds }}
  advanced:
    horizontalPodAutoscalerConfig:
      behavior:
        scaleDown: {stabilizationWindowSeconds: {{ .fleet.scaleDownSeconds }}}
  triggers:
    - type: metrics-api
      metadata:
        url: http://{{ .root.Release.Name }}-site.{{ .root.Release.Namespace }}.svc:8000/metrics
        format: prometheus
        valueLocation: {{ printf "assize_fleet_demand{fleet=%q}" .fleetName | quote }}
        targetValue: {{ .fleet.workers | quote }}
        authMode: bearer
      authenticationRef: {name: {{ .name }}}
---
apiVersion: keda.sh/v1alpha1
kind: TriggerAuthentication
metadata:
  name: {{ .name }}
  labels: {{- .labels | nindent 4 }}
spec:
  secretTargetRef:
    - {parameter: token, name: {{ .root.Values.secrets.site | quote }}, key: ASSIZE_METRICS_TOKEN}
{{- end }}
