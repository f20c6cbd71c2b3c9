#!/bin/sh
# Make this Debian or Ubuntu machine a runner of the server whose address is the argument.
# ASSIZE_SERVER_PIN names the key of a server that has its own certificate.
# A second run upgrades the runner to the server's version, and keeps its key and settings.
set -eu
umask 022
PATH=$PATH:/usr/sbin

PREFIX=/opt/assize-runner
SETTINGS=/etc/assize-runner.env

refuse() {
  echo "$1" >&2
  exit 2
}

install_program() {
  wget -nv ${pin:+--no-check-certificate "--pinnedpubkey=$pin"} -O "$scratch/source.tar.gz" "$server/runner/source.tar.gz"
  tar -xzf "$scratch/source.tar.gz" -C "$scratch"
  apt-get update
  # Without --no-upgrade, a second run could change the compilers in the middle of a contest.
  DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends --no-upgrade \
    bubblewrap ca-certificates default-jdk-headless g++ gcc libseccomp2 nodejs python3-venv util-linux
  [ ! -e /etc/systemd/system/assize-runner.service ] || systemctl stop assize-runner
  python3 -m venv "$PREFIX/.venv"
  "$PREFIX/.venv/bin/pip" install --quiet "$scratch/assize-runner"
  ln -sf "$PREFIX/.venv/bin/assize-runner" /usr/local/bin/
}

install_service() {
  id assize-runner >/dev/null 2>&1 || useradd --system --home-dir /nonexistent --shell /usr/sbin/nologin assize-runner
  [ -e "$SETTINGS" ] || printf 'ASSIZE_SERVER=\nASSIZE_TAGS=default\nASSIZE_WORKERS=1\nASSIZE_PARALLEL_TESTS=1\n' >"$SETTINGS"
  sed -i "s|^ASSIZE_SERVER=.*|ASSIZE_SERVER=$server|; /^ASSIZE_SERVER_PIN=/d" "$SETTINGS"
  [ -z "$pin" ] || sed -i "/^ASSIZE_SERVER=/a ASSIZE_SERVER_PIN=$pin" "$SETTINGS"
  # /opt/assize may hold a runner that was copied there by hand, and Python would prefer that one.
  sed "s|/opt/assize|$PREFIX|" "$scratch/assize-runner/assize-runner.service" >/etc/systemd/system/assize-runner.service
  systemctl daemon-reload
  systemctl enable assize-runner
}

# Ubuntu 24.04 gives user namespaces only to programs with an AppArmor profile. Later releases have one for bubblewrap.
allow_namespaces() {
  grep -qsx 1 /proc/sys/kernel/apparmor_restrict_unprivileged_userns || return 0
  # Without AppArmor's tools, as in a container, the runner prints what to do on the host.
  [ -e /etc/apparmor.d/abi/4.0 ] || return 0
  # Of two profiles for one path, AppArmor applies neither.
  [ ! -e /etc/apparmor.d/bwrap-userns-restrict ] || return 0
  runuser -u assize-runner -- bwrap --unshare-user --ro-bind / / true 2>/dev/null && return 0
  echo "Allowing bubblewrap to make user namespaces, in /etc/apparmor.d/assize-bwrap."
  echo 'abi <abi/4.0>, profile assize-bwrap "/usr/bin/bwrap" flags=(unconfined) { userns, }' >/etc/apparmor.d/assize-bwrap
  apparmor_parser -r /etc/apparmor.d/assize-bwrap || echo "AppArmor did not load that profile." >&2
}

# Show the log up to the line with the key's fingerprint, or with what went wrong.
start_service() {
  since=$(date +%s)
  systemctl restart assize-runner
  echo "The runner tests its sandbox and its languages."
  for _ in $(seq 180); do
    sleep 1
    journalctl --quiet --unit assize-runner --since "@$since" --output cat >"$scratch/log"
    grep -qE 'waiting for approval|approved:|not reached|Remedy|Failed with result' "$scratch/log" && break
  done
  cat "$scratch/log"
  grep -qE 'waiting for approval|approved:' "$scratch/log" || refuse "The runner is not ready. See: journalctl -u assize-runner"
}

main() {
  case "${1:-}" in
    http://?* | https://?*) server=${1%/} ;;
    *) refuse "Give the server's address, such as https://judge.example.org." ;;
  esac
  pin=${ASSIZE_SERVER_PIN:-}
  [ "$(id -u)" = 0 ] || refuse "Run this as root: first enter 'sudo -i' or 'su -'."
  command -v apt-get >/dev/null && command -v systemctl >/dev/null ||
    refuse "This needs apt-get and systemd. Elsewhere: pip install $server/runner/source.tar.gz"
  scratch=$(mktemp -d)
  trap 'rm -r "$scratch"' EXIT
  install_program
  install_service
  allow_namespaces
  start_service
}

# Called last, so that a download that broke off does nothing.
main "$@" </dev/null
