apiVersion: v1
kind: Service
metadata:
  name: {{ include "aerolith.name" . }}
  labels: {{- include "aerolith.labels" . | nindent 4 }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "aerolith.selector" . | nindent 4 }}
  ports:
    - {name: postgresql, port: {{ .Values.service.port }}, targetPort: postgresql}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "aerolith.name" . }}-peers
  labels: {{- include "aerolith.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # The nodes must find each other to become ready.
  publishNotReadyAddresses: true
  selector: {{- include "aerolith.selector" . | nindent 4 }}
  ports:
    - {name: peers, port: 7433}
    - {name: http, port: 9433}
