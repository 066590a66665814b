#!/bin/bash
# The Spanish configuration drops the pronoun "nosotros" and indexes "vosotros": its list of stop words has that one misspelt, as
# "vosostros". One would think that any copy of Snowball's list gives the same documents; only PostgreSQL's own file does.
# Seen with conda-forge's postgresql 18.6 (needs micromamba):
#   18.6 nosotros = ""
#   18.6 vosotros = "'vosotr':1"
#   18.6 misspelt = ""
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
chmod 755 "$folder"
cd "$folder"
as_user=()  # the server refuses to run as root
[ "$(id -u)" = 0 ] && as_user=(setpriv --reuid=65534 --regid=65534 --clear-groups)
for version in 18.6; do
    micromamba create -q -y -p "$folder/$version" -c conda-forge "postgresql=$version" >/dev/null
    mkdir -m 777 "of$version"
    "${as_user[@]}" "$version/bin/initdb" -D "of$version/data" --auth=trust --no-sync --locale=C -E UTF8 >/dev/null
    "${as_user[@]}" "$version/bin/postgres" --single -D "of$version/data" -c log_checkpoints=off postgres <<'SQL' | sed -n "s/.* [0-9]: \(.* = \".*\"\).*/$version \1/p"
SELECT to_tsvector('spanish', 'nosotros') AS nosotros, to_tsvector('spanish', 'vosotros') AS vosotros, to_tsvector('spanish', 'vosostros') AS misspelt
SQL
done | tee seen
diff - seen <<'SEEN'
18.6 nosotros = ""
18.6 vosotros = "'vosotr':1"
18.6 misspelt = ""
SEEN
