apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "erwik.metadata" . }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ include "erwik.selector" . }}
