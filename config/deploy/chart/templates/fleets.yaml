{{- range $fleetName, $given := .Values.fleets }}
{{- $fleet := mergeOverwrite (deepCopy $.Values.fleetDefaults) $given }}
{{- $name := printf "%s-fleet-%s" $.Release.Name $fleetName }}
{{- $labels := include "assize.labels" (dict "root" $ "part" "runner") }}
{{- $labels = printf "%s\nassize/fleet: %q" $labels $fleetName }}
{{- $scaled := dict "root" $ "fleet" $fleet "fleetName" $fleetName "name" $name "labels" $labels }}
{{- if and (ne $fleet.autoscaler "none") (gt (int $fleet.minReplicas) (int $fleet.maxReplicas)) }}
  {{- fail (printf "The fleet %s has more minReplicas than maxReplicas." $fleetName) }}
{{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  {{- /* With an autoscaler, a number here would reset the fleet's size at every upgrade. */}}
  {{- if eq $fleet.autoscaler "none" }}
  replicas: {{ $fleet.minReplicas }}
  {{- end }}
  # A runner that the server refuses exits within this time.
  minReadySeconds: 15
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    metadata:
      labels: {{- $labels | nindent 8 }}
    spec:
      {{- include "assize.pod" $ | nindent 6 }}
      # After draining, a runner still gives its job back and signs off.
      terminationGracePeriodSeconds: {{ add $fleet.drainSeconds 30 }}
      nodeSelector: {{- toYaml $fleet.nodeSelector | nindent 8 }}
      tolerations: {{- toYaml $fleet.tolerations | nindent 8 }}
      containers:
        - name: runner
          image: {{ $fleet.image | default $.Values.images.runner | quote }}
          imagePullPolicy: {{ $.Values.images.pullPolicy }}
          args:
            - run
            - --server=http://{{ $.Release.Name }}-runner-api:8000
            - --state=/state
            - --cgroup=/
            - --fleet-token=/fleet/token
            - --drain-seconds={{ $fleet.drainSeconds }}
            - --workers={{ $fleet.workers }}
            - --parallel-tests={{ $fleet.parallelTests | default 1 }}
            {{- range $fleet.arguments }}
            - {{ . | quote }}
            {{- end }}
          {{- with $fleet.settings }}
          env: {{- include "assize.variables" . | trim | nindent 12 }}
          {{- end }}
          # An unwell runner stays and tells the server. A rollout must not put it in the place of a sound one.
          readinessProbe:
            exec: {command: [test, -e, /state/well]}
          # The sandbox makes namespaces and control groups.
          securityContext: {privileged: true}
          resources:
            requests: {{- toYaml $fleet.resources | nindent 14 }}
            limits: {{- toYaml $fleet.resources | nindent 14 }}
          volumeMounts:
            - {name: state, mountPath: /state}
            - {name: token, mountPath: /fleet, readOnly: true}
      volumes:
        - {name: state, emptyDir: {}}
        - name: token
          secret:
            secretName: {{ $fleet.tokenSecret | quote }}
            items:
              - {key: token, path: token, mode: 256} # 0400
{{- if eq $fleet.autoscaler "hpa" }}
---
{{ include "assize.hpa" $scaled }}
{{- else if eq $fleet.autoscaler "keda" }}
---
{{ include "assize.keda" $scaled }}
{{- end }}
{{- end }}
