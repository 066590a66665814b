{{- if not .Values.existingSecret }}
{{- $name := include "aerolith.name" . }}
{{- $old := (lookup "v1" "Secret" .Release.Namespace $name).data | default dict }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{- include "aerolith.labels" . | nindent 4 }}
  annotations:
    # The volumes also outlive the release, and their cluster knows only these values.
    helm.sh/resource-policy: keep
data:
  password: {{ $old.password | default (randAlphaNum 24 | b64enc) | quote }}
  token: {{ $old.token | default (randAlphaNum 40 | b64enc) | quote }}
{{- end }}
