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

# The migration, the reaper and the other periodic commands.
commands:
  resources:
    requests: {cpu: 100m, memory: 256Mi}
    limits: {cpu: 1, memory: 2Gi}

ingress:
  enabled: true
  className: ""
  # The Secret with the certificate for `host`.
  tlsSecret: assize-tls
  annotations: {}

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
  # Jobs at a time in one pod. Each needs a core, and the memory limit of your largest problem.
  workers: 1
  # Both the requests and the limits, so that a busy neighbour does not change a program's time.
  resources: {cpu: 2, memory: 4Gi}
  # Further options of `assize-runner run`, and its variables.
  arguments: []
  settings: {}
  # Runners are privileged. Give them nodes of their own.
  nodeSelector: {}
  tolerations: []
