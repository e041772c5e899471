apiVersion: v1
kind: Service
{{ include "erwik.metadata" . }}
spec:
  sessionAffinity: ClientIP # so that clients read their own saves
  selector: {{ include "erwik.selector" . }}
  ports: [{name: http, port: 8000, targetPort: http}]
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
  namespace: {{ quote .Release.Namespace }}
  labels: {{ include "erwik.selector" . }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # a new node is ready only after its join
  selector: {{ include "erwik.selector" . }}
  ports: [{name: tcp-mesh, port: 8000, targetPort: http}]
