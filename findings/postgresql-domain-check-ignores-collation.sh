#!/bin/bash
# In the CHECK constraint of a domain, VALUE has the collation of the base type, not the collation that the domain
# declares. A domain with a case-insensitive collation therefore accepts a value that equals the one its CHECK forbids.
# A domain over that domain does use the collation.
# Seen with conda-forge's postgresql 18.6 (needs micromamba):
#   accepted, and equal to the forbidden value: true
#   domain over the domain: 23514
set -euo pipefail
folder=$(mktemp -d)
as_user=()  # the server refuses to run as root
[ "$(id -u)" = 0 ] && as_user=(setpriv --reuid=65534 --regid=65534 --clear-groups)
trap '"${as_user[@]}" server/bin/pg_ctl -D own/data -m immediate stop >/dev/null 2>&1 || true; rm -rf "$folder"' EXIT
chmod 755 "$folder"
cd "$folder"
micromamba create -q -y -p "$folder/server" -c conda-forge postgresql=18.6 >/dev/null
mkdir -m 777 own
"${as_user[@]}" server/bin/initdb -D own/data -U postgres --auth=trust --no-sync --locale=C -E UTF8 >/dev/null
"${as_user[@]}" server/bin/pg_ctl -D own/data -o "-k $folder/own -c listen_addresses=" -l own/log -w start >/dev/null
server/bin/psql -XqAt -h "$folder/own" -U postgres <<'SQL' 2>/dev/null | tee seen
CREATE COLLATION ci (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
CREATE DOMAIN colour AS text COLLATE ci CHECK (VALUE <> 'none');
SELECT 'accepted, and equal to the forbidden value: ' || ('NONE'::colour = 'none');
CREATE DOMAIN dark_colour AS colour CHECK (VALUE <> 'white');
SELECT 'WHITE'::dark_colour;
\echo domain over the domain: :SQLSTATE
SQL
diff - seen <<'SEEN'
accepted, and equal to the forbidden value: true
domain over the domain: 23514
SEEN
