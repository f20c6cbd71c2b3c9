# Runs the gate and `wide` for each change, and everything each night. .ci/run defines the checks.
name: CI

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:
  schedule:
    - cron: "17 2 * * *"

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  checks:
    runs-on: ubuntu-24.04
    # The whole run must also fit on a slow machine.
    timeout-minutes: ${{ github.event_name == 'schedule' && 330 || 180 }}
    # The script installs Debian's packages. The sandbox needs namespaces and control groups, and tests leave orphans to an init.
    container:
      image: debian:12
      options: --privileged --init
    env:
      LANG: C.UTF-8
    steps:
      - name: Install git and the usual compilers
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends \
            bzip2 ca-certificates curl default-jdk-headless g++ git nodejs python3 python3-venv
          git config --system --add safe.directory '*'
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - name: Install the server's Python
        run: |
          sh config/deploy/install-python.sh
          echo /opt/assize-python/bin >>"$GITHUB_PATH"
      - name: Install micromamba, for the deployment tools
        uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - name: Let the sandbox make control groups and user namespaces
        run: |
          # A group cannot hand controllers down while it holds processes. Some end before their move.
          mkdir /sys/fs/cgroup/job
          xargs -rn1 </sys/fs/cgroup/cgroup.procs >/sys/fs/cgroup/job/cgroup.procs || true
          echo "+cpu +memory +pids" >/sys/fs/cgroup/cgroup.subtree_control
          # Ubuntu restricts ordinary users' namespaces, also in a privileged container.
          echo 0 >/proc/sys/kernel/apparmor_restrict_unprivileged_userns
      - run: bash .ci/run gate wide
        if: github.event_name != 'schedule'
      - run: bash .ci/run all
        if: github.event_name == 'schedule'
      - name: Keep times and pictures
        if: always()
        uses: actions/upload-artifact@v6
        with:
          name: artefacts
          path: .artefacts
          include-hidden-files: true
          if-no-files-found: ignore
