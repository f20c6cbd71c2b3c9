# Each job runs one section of .ci/run, which is where the checks are defined.
name: CI

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  section:
    name: ${{ matrix.section }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        section: [static, demo, quick, users, package, coverage, long]
    # The script installs Debian's packages. The sandbox needs namespaces and control groups, and tests leave orphans to an init.
    container:
      image: debian:12
      options: --privileged --init
    env:
      LANG: C.UTF-8
    steps:
      - name: Install Python, git and the usual compilers
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends \
            bzip2 ca-certificates curl default-jdk-headless g++ git nodejs python3 python3-venv
          git config --system --add safe.directory '*'
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - name: Install micromamba, for the tests of the deployment files
        if: matrix.section == 'long'
        uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: bash .ci/run ${{ matrix.section }}
      - name: Keep times, pictures and the coverage report
        if: always()
        uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.section }}
          path: .artefacts
          include-hidden-files: true
          if-no-files-found: ignore
