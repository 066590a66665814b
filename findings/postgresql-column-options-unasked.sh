#!/bin/bash
# One would expect pg_attribute.attoptions to be NULL until ALTER COLUMN ... SET (...). In PostgreSQL 15.18 it is; 15.20 gives each new
# column an option pg_attver, a number that differs between tables of the same definition. Who compares schemas by the catalog finds
# them all different. Seen with Debian 12's packages (the libraries that they need have to be installed), N for the number:
#   15.18 answer = "none, alike"
#   15.20 answer = "{pg_attver=N}, different"
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
chmod 777 "$folder"
cd "$folder"
as_user=()  # the server refuses to run as root
[ "$(id -u)" = 0 ] && as_user=(setpriv --reuid=65534 --regid=65534 --clear-groups)
cat >asked.sql <<'SQL'
CREATE TABLE one (plain int)
CREATE TABLE two (plain int)
SELECT coalesce(min(attoptions::text), 'none') || CASE WHEN count(DISTINCT attoptions) > 1 THEN ', different' ELSE ', alike' END AS answer FROM pg_attribute WHERE attname = 'plain'
SQL
for version in 15.18 15.20; do
    apt-get -qq download "postgresql-15=$version-0+deb12u1"
    dpkg -x postgresql-15_"$version"*.deb "$version"
    programs=$version/usr/lib/postgresql/15/bin
    "${as_user[@]}" "$programs/initdb" -D "data$version" --auth=trust --no-sync --locale=C -E UTF8 >/dev/null
    "${as_user[@]}" "$programs/postgres" --single -D "data$version" postgres 2>&1 <asked.sql |
        sed -nE "s/=[0-9]+/=N/; s/.* 1: (.* = \".*\").*/$version \1/p"
done | tee seen
diff - seen <<'SEEN'
15.18 answer = "none, alike"
15.20 answer = "{pg_attver=N}, different"
SEEN
