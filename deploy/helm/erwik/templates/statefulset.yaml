{{- $name := .Release.Name }}
{{- $domain := printf "%s.svc.%s" .Release.Namespace .Values.clusterDomain }}
{{- $image := required "set image to the erwik image in your registry" .Values.image }}
{{- /* "helm upgrade --reuse-values" from an older chart has neither of these values. */}}
{{- $backup := .Values.backup | default dict }}
{{- $restore := .Values.restore | default dict }}
apiVersion: apps/v1
kind: StatefulSet
{{ include "erwik.metadata" . }}
spec:
  serviceName: {{ $name }}-nodes
  replicas: {{ .Values.replicas }}
  podManagementPolicy: Parallel # no node waits for another
  minReadySeconds: 10
  selector:
    matchLabels: {{ include "erwik.selector" . }}
  template:
    metadata:
      labels: {{ include "erwik.selector" . }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false # a Service named erwik would set ERWIK_ variables
      securityContext: {{ toJson .Values.podSecurityContext }}
      imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{ include "erwik.selector" . }}
      {{- with $restore.file }}
      {{- if gt (int $.Values.replicas) 1 }}
      {{- fail "restore.file needs replicas=1; raise replicas when you unset it" }}
      {{- end }}
      {{- if and (ne . "-") (not $backup.claim) }}
      {{- fail "restore.file names a file in backup.claim, which is not set" }}
      {{- end }}
      initContainers:
        - name: restore
          image: {{ quote $image }}
          args:
            - restore
            - {{ eq . "-" | ternary "-" (printf "/backups/%s" (base .)) | quote }}
            - --data=/data/node
            - --as-new # so that it has no lost members, and no twin on a volume that was kept
            - --strict=false # the pod starts with what an incomplete backup has; this container's log names the rest
            {{- if $restore.endLogins }}
            - --end-logins
            {{- end }}
          {{- if eq . "-" }}
          stdin: true
          stdinOnce: true
          {{- end }}
          resources: {{ toJson $.Values.resources }}
          securityContext: {{ include "erwik.securityContext" $ }}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            {{- if $backup.claim }}
            - {name: erwik-backups, mountPath: /backups, readOnly: true}
            {{- end }}
      {{- end }}
      containers:
        - name: erwik
          image: {{ quote $image }}
          args:
            - serve
            - --name=$(POD)
            - --advertise=$(POD).{{ $name }}-nodes.{{ $domain }}:8000
            {{- with .Values.meshSite }}
            - {{ printf "--mesh-site=%s" . | quote }}
            {{- end }}
            # Two peers, so that the first pod finds the mesh again after losing its volume.
            {{- range until (int (min 2 .Values.replicas)) }}
            - --join={{ $name }}-{{ . }}.{{ $name }}-nodes.{{ $domain }}:8000
            {{- end }}
            {{- if gt (int .Values.replicas) 1 }}
            # Empty pods ask all others before they found a wiki. Naming each would restart all pods whenever replicas changes.
            - --join={{ $name }}-nodes.{{ $domain }}:8000
            {{- end }}
            {{- if $backup.claim }}
            - --backup-dir=/backups
            - --backup-every={{ $backup.every | default "24h" }}
            - --backup-keep={{ $backup.keep | default 7 }}
            {{- if eq (toString $backup.messages) "false" }}
            - --backup-messages=false
            {{- end }}
            {{- end }}
            {{- with .Values.ingress.host }}
            - {{ printf "--url=%s://%s" $.Values.ingress.scheme . | quote }}
            - --connections-from=0 # all clients have the controller's address
            {{- end }}
            - --url=http://{{ $name }}.{{ $domain }}:8000
            - --url=http://{{ $name }}.{{ .Release.Namespace }}.svc:8000
            - --url=http://{{ $name }}.{{ .Release.Namespace }}:8000
            - --url=http://{{ $name }}:8000
            {{- range .Values.args }}
            - {{ quote . }}
            {{- end }}
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: ERWIK_SECRET
              valueFrom: {secretKeyRef: {name: {{ .Values.existingSecret | default $name | quote }}, key: secret}}
            - name: ERWIK_DATA
              value: /data/node # the top of a volume has lost+found
            {{- range .Values.env }}
            - {{ toJson . }}
            {{- end }}
          ports: [{name: http, containerPort: 8000}]
          startupProbe: # an hour, in case the database needs a repair
            httpGet: {port: http, path: /-/healthz}
            periodSeconds: 5
            failureThreshold: 720
          livenessProbe:
            httpGet: {port: http, path: /-/healthz}
            timeoutSeconds: 5
            failureThreshold: 30
          readinessProbe:
            httpGet: {port: http, path: /-/readyz}
            timeoutSeconds: 5
          lifecycle:
            preStop: {sleep: {seconds: 5}} # until the Service has dropped the pod
          resources: {{ toJson .Values.resources }}
          securityContext: {{ include "erwik.securityContext" . }}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            {{- if $backup.claim }}
            - {name: erwik-backups, mountPath: /backups}
            {{- end }}
            {{- range .Values.volumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        {{- with $backup.claim }}
        - {name: erwik-backups, persistentVolumeClaim: {claimName: {{ quote . }}}}
        {{- end }}
        {{- range .Values.volumes }}
        - {{ toJson . }}
        {{- end }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: {{ quote .Values.storage.size }}}}
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
