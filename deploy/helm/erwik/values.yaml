# The image of `make image`, pushed to a registry that the cluster can read, with its tag. Required.
image: ""
imagePullSecrets: []

replicas: 3
# Where these pods stand (--mesh-site), if a slow or metered line leads to other nodes of the mesh.
meshSite: ""
# Further flags of `erwik serve`, such as ["--site=Our wiki"].
args: []
# Further variables, volumes and mounts of the container, in the form of Kubernetes.
env: []
volumes: []
volumeMounts: []

# A Secret whose key "secret" holds the output of `erwik token secret`. If empty, the chart makes one.
# Set it where templates are rendered without access to the cluster, or each rendering makes a new secret.
existingSecret: ""

storage:
  size: 10Gi
  className: "" # empty means the cluster's default

# Scheduled backups. Every pod writes its own into one volume, which outlasts theirs.
backup:
  claim: "" # a PersistentVolumeClaim of yours; ReadWriteMany if pods run on several machines. Empty means no backups
  every: 24h
  keep: 7 # of each node
  messages: true # include kept messages

# Fills the empty volume of the first pod from a backup. It needs replicas=1, and must be unset afterwards.
restore:
  file: "" # a file in backup.claim, or - for standard input (kubectl attach)
  endLogins: false # end all logins, password links and tokens

resources:
  requests: {cpu: 100m, memory: 256Mi}
  limits: {memory: 1Gi}

# On OpenShift, which assigns the ids, set fsGroup to null.
podSecurityContext:
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  runAsNonRoot: true
  seccompProfile: {type: RuntimeDefault}

nodeSelector: {}
tolerations: []
clusterDomain: cluster.local

ingress:
  host: "" # empty means no ingress
  scheme: https # of the public address
  className: ""
  tlsSecret: "" # empty if the controller has the certificate
  annotations: {}
