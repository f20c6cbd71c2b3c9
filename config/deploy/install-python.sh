#!/bin/sh
# Give this machine the command python3.15, unless all its users have it already.
# Needs root, and Debian's python3-venv and ca-certificates. Debian's own Python is too old for the server.
set -eu
umask 022
PATH=/usr/local/bin:/usr/bin:/bin

VERSION=3.15.1
PREFIX=/opt/assize-python
project=$(dirname "$(readlink -f "$0")")/../..

! command -v python3.15 >/dev/null || exit 0

if [ ! -d $PREFIX ]; then
  scratch=$(mktemp -d)
  trap 'rm -r "$scratch"' EXIT
  python3 -m venv "$scratch"
  "$scratch/bin/pip" install --quiet --no-cache-dir --constraint "$project/requirements.txt" py-rattler
  PYTHONPATH=$project "$scratch/bin/python" -B -P -c "
from pathlib import Path
from runners.conda_forge import Package, download
download(Package('python', '$VERSION'), Path('$PREFIX'))"
fi
# It must trust the same authorities as the system, such as a school's own.
ln -sf /etc/ssl/certs/ca-certificates.crt $PREFIX/ssl/cert.pem
ln -sf $PREFIX/bin/python3.15 /usr/local/bin/
