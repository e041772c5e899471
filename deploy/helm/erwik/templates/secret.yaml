{{- if not .Values.existingSecret }}
apiVersion: v1
kind: Secret
{{ include "erwik.metadata" . }}
data:
  secret: {{ lookup "v1" "Secret" .Release.Namespace .Release.Name | dig "data" "secret" (randAlphaNum 40 | b64enc) | quote }}
{{- end }}
