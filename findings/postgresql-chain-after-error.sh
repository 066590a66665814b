#!/bin/bash
# ROLLBACK AND CHAIN hands the isolation level on to the next transaction, but not when a statement has failed, which is when one rolls
# back: the next one then has the session's default. A savepoint before the failure keeps the level. One would think that a loop which
# tries a serializable transaction again by ROLLBACK AND CHAIN stays serializable.
# Seen with conda-forge's postgresql 18.6 (needs micromamba):
#   without_error = "serializable"
#   after_error = "read committed"
#   after_savepoint = "serializable"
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
BEGIN ISOLATION LEVEL SERIALIZABLE
ROLLBACK AND CHAIN
SELECT current_setting('transaction_isolation') AS without_error
ROLLBACK
BEGIN ISOLATION LEVEL SERIALIZABLE
SELECT 1 / 0
ROLLBACK AND CHAIN
SELECT current_setting('transaction_isolation') AS after_error
ROLLBACK
BEGIN ISOLATION LEVEL SERIALIZABLE
SAVEPOINT s
SELECT 1 / 0
ROLLBACK AND CHAIN
SELECT current_setting('transaction_isolation') AS after_savepoint
SQL
diff - seen <<'SEEN'
without_error = "serializable"
after_error = "read committed"
after_savepoint = "serializable"
SEEN
