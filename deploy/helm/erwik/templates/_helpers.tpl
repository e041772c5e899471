{{- define "erwik.selector" -}}
{app.kubernetes.io/name: erwik, app.kubernetes.io/instance: {{ quote .Release.Name }}}
{{- end }}

{{- define "erwik.metadata" -}}
metadata:
  name: {{ quote .Release.Name }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{ include "erwik.selector" . }}
{{- end }}

{{- define "erwik.securityContext" -}}
{allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
{{- end }}
