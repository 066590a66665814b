{{- $name := include "aerolith.name" . }}
{{- define "aerolith.hook" -}}
name: {{ include "aerolith.name" . }}-before-upgrade
labels: {{- include "aerolith.labels" . | nindent 2 }}
annotations:
  helm.sh/hook: pre-upgrade,pre-rollback
  helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "aerolith.hook" . | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- include "aerolith.hook" . | nindent 2 }}
rules:
  # Only the volumes of the pods that leave. The list must not be empty, which would mean all.
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [delete]
    resourceNames: [{{ range untilStep (int .Values.replicas) 65 1 }}data-{{ $name }}-{{ . }}, {{ end }}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- include "aerolith.hook" . | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-before-upgrade}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}-before-upgrade, namespace: {{ quote .Release.Namespace }}}
---
apiVersion: batch/v1
kind: Job
metadata: {{- include "aerolith.hook" . | nindent 2 }}
    helm.sh/hook-weight: "1"
spec:
  backoffLimit: 0
  # The pod lacks the labels of the nodes, so that the Services and the disruption budget do not select it.
  template:
    spec:
      {{- include "aerolith.pod" . | nindent 6 }}
      serviceAccountName: {{ $name }}-before-upgrade
      restartPolicy: Never
      containers:
        - name: before-upgrade
          {{- include "aerolith.container" . | nindent 10 }}
          command: [bash, -c, {{ .Files.Get "scripts/before-upgrade.sh" | quote }}]
          env:
            - {name: NAME, value: {{ $name }}}
            - {name: NAMESPACE, value: {{ quote .Release.Namespace }}}
            - {name: REPLICAS, value: "{{ .Values.replicas }}"}
            # This pod never leaves.
            - {name: PGHOST, value: {{ $name }}-0.{{ include "aerolith.peers" . }}}
            - {name: PGCONNECT_TIMEOUT, value: "20"}
            - {name: PGPASSWORD, valueFrom: {secretKeyRef: {name: {{ include "aerolith.secret" . | quote }}, key: password}}}
          resources:
            requests: {cpu: 50m, memory: 128Mi}
            limits: {memory: 128Mi}
