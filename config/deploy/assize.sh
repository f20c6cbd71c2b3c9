#!/bin/sh
# /usr/local/bin/assize: runs a command with the site's settings and as its user, so that the site can read what the command stores.
set -ae
. /etc/assize.env
case "${1:-}" in
  migrate | restore) . /etc/assize-owner.env ;;
esac

if [ "$(id -u)" = 0 ]; then
  HOME=/var/lib/assize
  exec setpriv --reuid assize --regid assize --init-groups /opt/assize-server/bin/assize "$@"
fi
exec /opt/assize-server/bin/assize "$@"
