#!/bin/bash
# package.sh <aerolith> <free port>: its package installed, run, upgraded and removed in a new Debian 12. As root.
# Nothing runs systemd there: the commands of the units are run by a shell, without their sandbox.
set -euxo pipefail
cd "$(dirname "$0")/../.."
source tests/harness/timing.sh
root=$(mktemp -d)
server=
trap '[[ -z $server ]] || { kill $server; wait; }; rm -rf --one-file-system "$root"' EXIT
chmod 755 "$root"
debootstrap --variant=minbase bookworm "$root" >/dev/null
older=$(AEROLITH_REVISION=1 packaging/build.sh "$1" "$root/tmp")
newer=$(AEROLITH_REVISION=2 packaging/build.sh "$1" "$root/tmp")

apt() { chroot "$root" env DEBIAN_FRONTEND=noninteractive apt-get -qq -y "$@" >/dev/null; }
run_unit() {  # in the place of the calling shell
    exec unshare --mount-proc="$root/proc" chroot --userspec aerolith:aerolith "$root" \
        sh -c "$(grep '^[A-Z]' "$root/etc/default/aerolith"); exec $(sed -n 's/^ExecStart=//p' "$root/lib/systemd/system/$1")"
}
sql() { chroot --userspec aerolith:aerolith "$root" psql -h /run/aerolith -p "$port" -U postgres -XAtc "$1"; }
start() {
    chroot "$root" install -d -o aerolith /run/aerolith
    run_unit aerolith.service &
    server=$!
    wait_until sql 'SELECT 1'
}
stop() { kill $server; wait $server; server=; }

port=$2
apt install "${older#"$root"}"
grep -q 'Permission to use' "$root/usr/share/doc/aerolith/notices/postgresql-15.txt"
sed -i "s/^AEROLITH_PORT=.*/AEROLITH_PORT=$port/; s/^AEROLITH_OPTIONS=.*/AEROLITH_OPTIONS='--http-port 0'/" "$root/etc/default/aerolith"
start
sql "CREATE TABLE kept AS SELECT to_tsvector('english', 'the cats') AS words, timestamptz '2020-01-01 Asia/Tokyo'"
sql "ALTER SYSTEM SET aerolith.backup_to = 'file:///var/backups/aerolith'"
sql 'ALTER SYSTEM SET logging_collector = on'
sql 'SELECT pg_reload_conf()'
wait_until compgen -G "$root/var/backups/aerolith/backups/*"
apt install "${newer#"$root"}"
stop
start
[[ $(sql 'TABLE kept') == "'cat':2|2019-12-31 15:00:00+00" ]]
log=$root/var/lib/aerolith/data/log/aerolith.log
sql "DO 'BEGIN RAISE LOG ''before rotation''; END'"
chroot "$root" logrotate --force /etc/logrotate.d/aerolith
sql "DO 'BEGIN RAISE LOG ''after rotation''; END'"
zgrep 'before rotation' "$log.1.gz"
grep -I 'after rotation' "$log"
stop
apt purge aerolith
[[ ! -e $root/usr/bin/aerolith && ! -e $root/etc/default/aerolith && -d $root/var/lib/aerolith/data ]]
