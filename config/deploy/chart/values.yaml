# The chart's values and their defaults. docs/operate/kubernetes.md explains them.

# Required: the site's name, such as judge.example.org.
host: ""

# Required: the two targets of config/deploy/Dockerfile, in your registry. They are not published anywhere.
images:
  server: ""
  runner: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# The names of Secrets that you create.
secrets:
  # Each key becomes a variable of the servers: DATABASE_URL, ASSIZE_SECRET_KEY, ASSIZE_S3_*, ASSIZE_METRICS_TOKEN
  # and ASSIZE_ALERT_URLS.
  site: assize-site
  # DATABASE_URL of the role that owns the tables. Only the migration gets it.
  owner: assize-owner

# Further variables of the servers, from docs/reference/settings.md.
settings: {}

# The servers of pages, streams and submissions. Each pod is one process.
site:
  replicas: 2
  resources:
    requests: {cpu: 500m, memory: 768Mi}
    limits: {cpu: 2, memory: 3Gi}

# The servers that answer only runners, so that a claim never waits for a page.
runnerApi:
  replicas: 1
  resources:
    requests: {cpu: 500m, memory: 512Mi}
    limits: {cpu: 2, memory: 3Gi}

# The workers for imports, statements, exports and mail. With no replicas, the site's pods do that work.
tasks:
  replicas: 1
  # Two imports run at once, and each can take 2 GB.
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {cpu: 2, memory: 6Gi}

# The migration, the reaper and the other periodic commands.
commands:
  resources:
    requests: {cpu: 100m, memory: 256Mi}
    limits: {cpu: 1, memory: 2Gi}

backups:
  # The name of a PersistentVolumeClaim that you create. It gets a backup each day, and keeps the last three in backups/.
  # Without one, the chart makes no backups.
  volumeClaim: ""

ingress:
  enabled: true
  # One of `kubectl get ingressclass`. Without it, only a cluster's default class serves the site.
  className: ""
  # The Secret with the certificate for `host`.
  tlsSecret: assize-tls
  # These are for ingress-nginx, and other controllers ignore them. Yours are added to them.
  annotations:
    # The site limits each upload by who sends it.
    nginx.ingress.kubernetes.io/proxy-body-size: "0"
    # A submission counts from its first byte.
    nginx.ingress.kubernetes.io/proxy-request-buffering: "off"
    nginx.ingress.kubernetes.io/proxy-buffering: "off"
    # A runner may wait 900 seconds for work, and a large contest is checked within its upload.
    nginx.ingress.kubernetes.io/proxy-read-timeout: "1800"

# Lets runners reach only the runners' servers and the cluster's name servers.
networkPolicy:
  enabled: true
  nameServers:
    - namespaceSelector:
        matchLabels: {kubernetes.io/metadata.name: kube-system}
      podSelector:
        matchLabels: {k8s-app: kube-dns}

# One entry for each fleet, named as in `assize fleet add`. An entry can replace any of `fleetDefaults`:
#
#   fleets:
#     main: {tokenSecret: assize-fleet-main, autoscaler: keda, minReplicas: 0, maxReplicas: 20}
fleets: {}

fleetDefaults:
  # none keeps minReplicas pods. keda needs KEDA, and hpa an adapter for external metrics.
  autoscaler: none
  minReplicas: 1
  maxReplicas: 10
  # How long the demand must stay lower before pods are stopped.
  scaleDownSeconds: 300
  # How long a stopped pod can go on judging. Choose more than your slowest submission takes.
  drainSeconds: 600
  # Jobs at a time in one pod. Each needs a core, and up to 300 MiB more than your largest problem allows.
  workers: 1
  # Tests of one submission at a time, while the other workers are idle. Each needs as much as a worker.
  parallelTests: 1
  # Both the requests and the limits. With whole cores, and the kubelet's `cpuManagerPolicy: static`, no other pod shares them.
  resources: {cpu: 2, memory: 4Gi}
  # Further options of `assize-runner run`, and its variables.
  arguments: []
  settings: {}
  # Runners are privileged. Give them nodes of their own.
  nodeSelector: {}
  tolerations: []
