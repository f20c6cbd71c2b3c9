# A whole site on one host. It reads its settings from the file .env in this folder: see docs/operate/install.md.
name: assize

x-server: &server
  build:
    context: ../..
    dockerfile: config/deploy/Dockerfile
    target: server
  init: true
  restart: unless-stopped
  # Compose itself uses .env only to fill the placeholders below. What `environment` sets takes precedence.
  env_file:
    - {path: .env, required: false}
  environment: &settings
    # The site must not learn these two from that file.
    ASSIZE_OWNER_PASSWORD: ""
    POSTGRES_PASSWORD: ""
    DATABASE_URL: postgresql://assize:${ASSIZE_SITE_PASSWORD:?}@database/assize
    ASSIZE_SECRET_KEY: ${ASSIZE_SECRET_KEY:?}
    ASSIZE_HOSTS: ${ASSIZE_HOST:?},server,server-for-runners
    ASSIZE_PUBLIC_URL: https://${ASSIZE_HOST:?}
    ASSIZE_PROXIES: "1"
    ASSIZE_ALERT_URLS: ${ASSIZE_ALERT_URLS:-}
    ASSIZE_PING_URL: ${ASSIZE_PING_URL:-}
  networks: [default, database]
  volumes:
    - data:/var/lib/assize
  depends_on:
    migrate:
      condition: service_completed_successfully

services:
  database:
    image: postgres:16-bookworm
    restart: unless-stopped
    shm_size: 256mb
    environment:
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?}
      ASSIZE_OWNER_PASSWORD: ${ASSIZE_OWNER_PASSWORD:?}
      ASSIZE_SITE_PASSWORD: ${ASSIZE_SITE_PASSWORD:?}
    networks: [database]
    volumes:
      - database:/var/lib/postgresql/data
      - ./database.sql:/docker-entrypoint-initdb.d/assize.sql:ro
    healthcheck:
      # Over TCP, which opens only after the first start has made the roles.
      test: [CMD, pg_isready, --host, 127.0.0.1, --username, postgres]
      interval: 2s
      retries: 60

  migrate:
    <<: *server
    # The servers share their static files, and would disturb each other if each collected them.
    command: [sh, -c, "assize migrate && assize collectstatic --noinput"]
    restart: "no"
    environment:
      <<: *settings
      DATABASE_URL: postgresql://assize_owner:${ASSIZE_OWNER_PASSWORD:?}@database/assize
      ASSIZE_DB_STATEMENT_MS: "0"
    depends_on:
      database:
        condition: service_healthy

  server:
    <<: *server
    command: [assize, serve]
    stop_grace_period: 30s

  server-for-runners:
    <<: *server
    command: [assize, serve]
    stop_grace_period: 30s
    environment:
      <<: *settings
      ASSIZE_FOR_RUNNERS: "1"

  jobs:
    <<: *server
    command: [python, -m, config.deploy.jobs]

  runner:
    build:
      context: ../..
      dockerfile: config/deploy/Dockerfile
      target: runner
    command: >-
      run --server http://server-for-runners:8000 --state /state --name runner-1 --cgroup /
      --workers ${ASSIZE_RUNNER_WORKERS:-1} --parallel-tests ${ASSIZE_PARALLEL_TESTS:-1}
    # The sandbox makes namespaces and control groups.
    privileged: true
    cgroup: private
    restart: unless-stopped
    stop_grace_period: 30s
    volumes:
      - runner:/state

  caddy:
    image: caddy:2
    restart: unless-stopped
    environment:
      ASSIZE_HOST: ${ASSIZE_HOST:?}
      ASSIZE_TLS: ${ASSIZE_TLS:-}
      ASSIZE_UPSTREAM: server:8000
      ASSIZE_UPSTREAM_FOR_RUNNERS: server-for-runners:8000
    ports:
      - "80:80"
      - "443:443"
    volumes:
      - certificates:/data
      - ./Caddyfile:/etc/caddy/Caddyfile:ro

networks:
  database:
    internal: true

volumes:
  certificates:
  data:
  database:
  runner:
