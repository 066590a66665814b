#!/bin/bash
# A timestamp in the hour that daylight saving time skips equals the same timestamptz as the timestamp one hour later, so the
# comparison of the two types is not monotonic. A B-tree index on the timestamp column is searched with it all the same, and
# returns fewer rows than a sequential scan. One would expect the result of a query not to depend on its plan.
# Seen with conda-forge's postgresql 18.6 (needs micromamba):
#   by_index = "03:30:00"
#   by_scan = "02:30:00 03:30:00"
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
chmod 755 "$folder"
cd "$folder"
as_user=()  # the server refuses to run as root
[ "$(id -u)" = 0 ] && as_user=(setpriv --reuid=65534 --regid=65534 --clear-groups)
micromamba create -q -y -p "$folder/server" -c conda-forge postgresql=18.6 >/dev/null
mkdir -m 777 own
"${as_user[@]}" server/bin/initdb -D own/data --auth=trust --no-sync --locale=C -E UTF8 >/dev/null
"${as_user[@]}" server/bin/postgres --single -D own/data postgres 2>log <<'SQL' | sed -n 's/.* [0-9]: \(.* = ".*"\).*/\1/p' | tee seen
SET TimeZone = 'America/New_York'
CREATE TABLE reading (at timestamp PRIMARY KEY)
INSERT INTO reading SELECT generate_series(timestamp '2024-03-10', '2024-03-10 06:00', '30 min')
SET enable_seqscan = off; SET enable_bitmapscan = off
SELECT string_agg(at::time::text, ' ' ORDER BY at) AS by_index FROM reading WHERE at = timestamptz '2024-03-10 03:30-04'
SET enable_seqscan = on; SET enable_indexscan = off; SET enable_indexonlyscan = off
SELECT string_agg(at::time::text, ' ' ORDER BY at) AS by_scan FROM reading WHERE at = timestamptz '2024-03-10 03:30-04'
SQL
diff - seen <<'SEEN'
by_index = "03:30:00"
by_scan = "02:30:00 03:30:00"
SEEN
