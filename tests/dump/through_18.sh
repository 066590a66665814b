#!/bin/bash
# through_18.sh <AerolithDB's conninfo> <PostgreSQL 18's conninfo> <files>...
# Loads each SQL file into both servers. The dump of AerolithDB, restored into PostgreSQL and dumped there, must equal
# PostgreSQL's own dump after the same round trip. A dump with rows and statistics must succeed.
# psql and pg_dump 18 must be first in PATH.
# The files run as a superuser and leave roles behind: use disposable servers.
set -uo pipefail
ours=$1 theirs=$2 scratch=$(mktemp -d) failed=0
trap 'rm -rf "$scratch"' EXIT

# reload <conninfo> <file>: prints the schema of a new database after loading the file.
reload() {
    psql -Xq "$1" -c 'SET client_min_messages = error' -c 'DROP DATABASE IF EXISTS checked WITH (FORCE)' \
        -c 'CREATE DATABASE checked' >&2
    psql -Xq "$1 dbname=checked" -f "$2" &>/dev/null
    pg_dump --schema-only --restrict-key=fixed "$1 dbname=checked" | grep -v '^-- Dumped'
}

for file in "${@:3}"; do
    if reload "$ours" "$file" >"$scratch/ours.sql" && pg_dump --statistics "$ours dbname=checked" >/dev/null &&
        reload "$theirs" "$file" >"$scratch/theirs.sql" &&
        reload "$theirs" "$scratch/theirs.sql" >"$scratch/expected.sql" &&
        reload "$theirs" "$scratch/ours.sql" | diff -U2 "$scratch/expected.sql" -; then
        echo "equal: $file"
    else
        echo "DIFFERENT: $file"
        failed=1
    fi
done
exit $failed
