{{- $name := include "aerolith.name" . }}
{{- $peers := include "aerolith.peers" . }}
{{- $backup := .Values.backup }}
{{- $settings := deepCopy .Values.settings }}
{{- if $backup.to }}
  {{- if and (hasPrefix "file:" $backup.to) (not (and $backup.claimName (hasPrefix "file:///backups" $backup.to))) }}
    {{- fail "backup.to: all pods must share a directory for backups; set backup.claimName and use file:///backups" }}
  {{- end }}
  {{- $_ := set $settings "aerolith.backup_to" $backup.to }}
  {{- $_ := set $settings "aerolith.backup_interval" $backup.interval }}
  {{- $_ := set $settings "aerolith.backup_keep" $backup.keep }}
  {{- if $backup.passphraseSecret }}
    {{- $_ := set $settings "aerolith.backup_passphrase_file" "/etc/aerolith/backup/passphrase" }}
  {{- end }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "aerolith.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-peers
  # No pod is ready before a majority runs.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "aerolith.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "aerolith.selector" . | nindent 8 }}
      annotations: {{ toJson .Values.podAnnotations }}
    spec:
      {{- include "aerolith.pod" . | nindent 6 }}
      serviceAccountName: {{ $name }}
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: {{ int .Values.terminationGracePeriodSeconds }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- if .Values.onePodPerMachine }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- include "aerolith.selector" . | nindent 18 }}
      {{- end }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "aerolith.selector" . | nindent 14 }}
      {{- if .Values.zoneLabels }}
      initContainers:
        - name: zone-labels
          {{- include "aerolith.container" . | nindent 10 }}
          command: [bash, -c, {{ .Files.Get "scripts/zone-labels.sh" | quote }}]
          env:
            - {name: MACHINE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - {name: run, mountPath: /run/postgresql}
            - {name: account, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}
      {{- end }}
      containers:
        - name: aerolith
          {{- include "aerolith.container" . | nindent 10 }}
          {{- if .Values.zoneLabels }}
          command: [bash, -c, 'exec docker-entrypoint.sh "$@" $(</run/postgresql/labels)', bash]
          {{- end }}
          args:
            # With the Service alone, three new pods that DNS shows none of the old ones would found a second cluster.
            - --join={{ range until 3 }}{{ $name }}-{{ . }}.{{ $peers }},{{ end }}{{ $peers }}
            - --expect=3
            - --advertise=$(POD).{{ $peers }}
            - --token-file=/etc/aerolith/secret/token
            {{- if .Values.tls.secretName }}
            - --certificate=/etc/aerolith/tls/tls.crt
            - --key=/etc/aerolith/tls/tls.key
            {{- end }}
            {{- range $key, $value := $settings }}
            - {{ printf "--set=%s=%s" $key (include "aerolith.text" $value) | replace "$" "$$" | quote }}
            {{- end }}
            {{- range .Values.extraArgs }}
            - {{ quote . }}
            {{- end }}
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: PEERS, value: {{ $peers }}}
            - {name: MAX_WAIT_SECONDS, value: "{{ sub .Values.terminationGracePeriodSeconds 60 }}"}
            - {name: POSTGRES_PASSWORD_FILE, value: /etc/aerolith/secret/password}
            {{- $everybody := printf "%s all all all scram-sha-256" (empty .Values.tls.secretName | ternary "host" "hostssl") }}
            - name: AEROLITH_PG_HBA
              value: {{ prepend (.Values.hba | default (list $everybody)) "local all all peer" | join "\n" | quote }}
            {{- range .Values.extraEnv }}
            - {{ toJson . }}
            {{- end }}
          {{- with $backup.credentialsSecret }}
          envFrom:
            - secretRef: {name: {{ quote . }}}
          {{- end }}
          ports:
            - {name: postgresql, containerPort: 5432}
            - {name: peers, containerPort: 7433}
            - {name: http, containerPort: 9433}
          # /health also answers during recovery and without a quorum, when a restart would not help.
          livenessProbe:
            httpGet: {path: /health, port: http}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /ready, port: http}
            periodSeconds: 2
            timeoutSeconds: 5
          lifecycle:
            preStop:
              exec:
                command: [bash, -c, {{ .Files.Get "scripts/before-stop.sh" | quote }}]
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/postgresql/data}
            - {name: run, mountPath: /run/postgresql}
            - {name: tmp, mountPath: /tmp}
            - {name: secret, mountPath: /etc/aerolith/secret, readOnly: true}
            {{- if .Values.tls.secretName }}
            - {name: tls, mountPath: /etc/aerolith/tls, readOnly: true}
            {{- end }}
            {{- if $backup.passphraseSecret }}
            - {name: passphrase, mountPath: /etc/aerolith/backup, readOnly: true}
            {{- end }}
            {{- if $backup.claimName }}
            - {name: backups, mountPath: /backups}
            {{- end }}
      volumes:
        - {name: run, emptyDir: {}}
        - {name: tmp, emptyDir: {}}
        - {name: secret, secret: {secretName: {{ include "aerolith.secret" . | quote }}, defaultMode: 288}} # 0440
        {{- with .Values.tls.secretName }}
        - {name: tls, secret: {secretName: {{ quote . }}, defaultMode: 288}}
        {{- end }}
        {{- with $backup.passphraseSecret }}
        - {name: passphrase, secret: {secretName: {{ quote . }}, defaultMode: 288}}
        {{- end }}
        {{- with $backup.claimName }}
        - {name: backups, persistentVolumeClaim: {claimName: {{ quote . }}}}
        {{- end }}
        {{- if .Values.zoneLabels }}
        # Only the init container gets a token for the API server.
        - name: account
          projected:
            sources:
              - serviceAccountToken: {path: token}
              - configMap: {name: kube-root-ca.crt}
        {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{- include "aerolith.labels" . | nindent 4 }}
spec:
  # In a cluster of any size, a table with three copies tolerates one failure.
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "aerolith.selector" . | nindent 6 }}
