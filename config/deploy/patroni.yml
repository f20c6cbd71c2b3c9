# /etc/patroni/config.yml on each of three database hosts: see docs/operate/failover.md.
# Replace MEMBER, ADDRESS, NETWORK, ETCD and the three passwords. Only postgres may read the file.
scope: assize
name: MEMBER

etcd3:
  hosts: ETCD

restapi:
  listen: ADDRESS:8008
  connect_address: ADDRESS:8008
  # Without a password, whoever reaches this port could move the leader.
  authentication: {username: patroni, password: API_PASSWORD}

bootstrap:
  # Read once, for a new cluster. Later, use `patronictl edit-config`.
  dcs:
    # A silent leader is replaced after `ttl` seconds. It must be at least loop_wait + 2 × retry_timeout.
    ttl: 20
    loop_wait: 2
    retry_timeout: 5
    # A commit waits for one standby, and only that standby can become the leader.
    synchronous_mode: true
    # Without any standby, commits wait. They would otherwise be confirmed, and could be lost.
    synchronous_mode_strict: true
    postgresql:
      # Lets an old leader rejoin, without the commits that no standby confirmed.
      use_pg_rewind: true
      parameters:
        # Patroni takes this only from here. Its own 100 are too few for two servers: see docs/operate/scaling.md.
        max_connections: 200
  initdb:
    - encoding: UTF8
    - locale: C.UTF-8
    - data-checksums

postgresql:
  listen: ADDRESS:5432
  connect_address: ADDRESS:5432
  bin_dir: /usr/lib/postgresql/15/bin
  data_dir: /var/lib/postgresql/assize
  pgpass: /var/lib/postgresql/assize.pgpass
  use_unix_socket: true
  parameters:
    unix_socket_directories: /var/run/postgresql
  basebackup:
    checkpoint: fast
  pg_hba:
    - local all all peer
    - local replication all peer
    - host all all NETWORK scram-sha-256
    - host replication replicator NETWORK scram-sha-256
  authentication:
    superuser: {username: postgres, password: SUPERUSER_PASSWORD}
    replication: {username: replicator, password: REPLICATION_PASSWORD}
