# docs/operations/kubernetes.md describes the procedures.

# Number of nodes, from 3 to 64. Change it only with `helm upgrade`, which decommissions the nodes that leave.
replicas: 3

image:
  repository: aerolith
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# A Secret with the keys `password` (of the role postgres) and `token` (at least 32 random characters).
# Default: the chart generates one. Tools that only render the chart, such as Argo CD, need an existing Secret.
existingSecret: ""

# The volume of each node. Kubernetes does not allow changing these values after the installation.
storage:
  size: 20Gi
  className: ""

# The server uses 80% of the memory limit.
resources:
  requests: {cpu: "1", memory: 4Gi}
  limits: {memory: 4Gi}

service:
  type: ClusterIP
  port: 5432
  annotations: {}

tls:
  # A Secret of type kubernetes.io/tls. With it, clients must use TLS. Traffic between the nodes always does.
  secretName: ""

# Lines of pg_hba.conf for TCP clients. The role postgres must be able to connect from the chart's Job.
# Default: every role, from everywhere, with its password.
hba: []

# Configuration parameters, such as `work_mem: 16MB`.
settings:
  # A pod that stops keeps accepting clients for this time, in which Kubernetes removes it from the Service.
  aerolith.drain_grace_period: 5s
# Further options of `aerolith start`, and further environment variables in the format of a container's `env`.
extraArgs: []
extraEnv: []

backup:
  # Location of scheduled backups and of the commit archive: s3://bucket/prefix, or file:///backups with `claimName`.
  to: ""
  interval: 1d
  keep: 14
  # A Secret with AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and, if needed, AWS_REGION and AWS_ENDPOINT_URL.
  credentialsSecret: ""
  # A Secret whose key `passphrase` encrypts the backups.
  passphraseSecret: ""
  # A PersistentVolumeClaim with the access mode ReadWriteMany, which every pod mounts at /backups.
  claimName: ""

monitoring:
  # Creates a PodMonitor. This and `rules` need the Prometheus Operator.
  podMonitor: false
  # Alert rules for a PrometheusRule: --set-file monitoring.rules=packaging/prometheus-alerts.yml
  rules: ""
  # A dashboard for Grafana's sidecar: --set-file monitoring.dashboard=packaging/grafana-dashboard.json
  dashboard: ""
  # Labels by which Prometheus selects the PodMonitor and the PrometheusRule.
  labels: {}

# Gives each node the region and zone of its machine as labels. Needs a ClusterRole that can read Node objects.
zoneLabels: true
# Never schedules two nodes on one machine. Disable it only for experiments.
onePodPerMachine: true
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}

# A pod that is deleted keeps running until the cluster can spare it, but at most for this time less one minute.
terminationGracePeriodSeconds: 600
clusterDomain: cluster.local
