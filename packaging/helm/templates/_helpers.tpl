{{/* The name of the StatefulSet, short enough for the suffixes of its pods' labels and of the other objects. */}}
{{- define "aerolith.name" -}}
{{- $name := contains "aerolith" .Release.Name | ternary .Release.Name (printf "%s-aerolith" .Release.Name) -}}
{{- if gt (len $name) 48 }}{{ fail "the release name is too long: use at most 39 characters" }}{{ end -}}
{{- $name -}}
{{- end }}

{{/* The DNS name of the headless Service. */}}
{{- define "aerolith.peers" -}}
{{ include "aerolith.name" . }}-peers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "aerolith.secret" -}}
{{ .Values.existingSecret | default (include "aerolith.name" .) }}
{{- end }}

{{- define "aerolith.selector" -}}
app.kubernetes.io/name: aerolith
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "aerolith.labels" -}}
{{ include "aerolith.selector" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
{{- end }}

{{/* Prints a value as it was written. Helm reads numbers as floats, and would print 14000000 as 1.4e+07. */}}
{{- define "aerolith.text" -}}
{{ kindIs "string" . | ternary . (toJson .) }}
{{- end }}

{{/* The fields that all pods share. They meet the Pod Security Standard "restricted". */}}
{{- define "aerolith.pod" -}}
# Kubernetes would otherwise set variables such as AEROLITH_PORT from the names of Services.
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 999
  runAsGroup: 999
  fsGroup: 999
  # The default would make the node's private key readable for the group at every start.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- end }}

{{/* The fields that all containers share. */}}
{{- define "aerolith.container" -}}
image: "{{ .Values.image.repository }}:{{ include "aerolith.text" (.Values.image.tag | default .Chart.AppVersion) }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}
