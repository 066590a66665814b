#!/bin/bash
# JSON_VALUE ... RETURNING numeric(3,1) rounds what it finds, but in 17.10 not its DEFAULT; 18.6 rounds both. One would think that
# a result always fits the type that RETURNING names, and that two versions agree on it.
# Seen with conda-forge's postgresql 17.10 and 18.6 (needs micromamba):
#   17.10 found = "1.2"
#   17.10 by_default = "1.2345"
#   18.6 found = "1.2"
#   18.6 by_default = "1.2"
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
chmod 755 "$folder"
cd "$folder"
as_user=()  # the server refuses to run as root
[ "$(id -u)" = 0 ] && as_user=(setpriv --reuid=65534 --regid=65534 --clear-groups)
for version in 17.10 18.6; do
    micromamba create -q -y -p "$folder/$version" -c conda-forge "postgresql=$version" >/dev/null
    mkdir -m 777 "of$version"
    "${as_user[@]}" "$version/bin/initdb" -D "of$version/data" --auth=trust --no-sync --locale=C -E UTF8 >/dev/null
    "${as_user[@]}" "$version/bin/postgres" --single -D "of$version/data" -c log_checkpoints=off postgres <<'SQL' | sed -n "s/.* [0-9]: \(.* = \".*\"\).*/$version \1/p"
SELECT JSON_VALUE('1.2345', '$' RETURNING numeric(3,1)) AS found
SELECT JSON_VALUE('{}', '$.a' RETURNING numeric(3,1) DEFAULT 1.2345 ON EMPTY) AS by_default
SQL
done | tee seen
diff - seen <<'SEEN'
17.10 found = "1.2"
17.10 by_default = "1.2345"
18.6 found = "1.2"
18.6 by_default = "1.2"
SEEN
