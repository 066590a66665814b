#!/usr/bin/env bash
# Loads places, and serves them as vector tiles to a map until it is interrupted. See README.md.
#   examples/maps/run.sh BINARY [port of the map, 8080] [port of the database, 5498]
set -euo pipefail
here=$(dirname "$(realpath "$0")") work=$(mktemp -d)
export PGHOST=$work PGPORT=${3:-5498} PGUSER=postgres PGDATABASE=postgres
"$1" start --data-dir "$work/data" --port "$PGPORT" --socket-dir "$work" > "$work/log" 2>&1 &
server=$!
trap 'kill $(jobs -p); wait; rm -rf "$work"' EXIT
until pg_isready -q; do
    kill -0 "$server" || { cat "$work/log"; exit 1; }
    sleep 0.1
done
psql -Xq -v ON_ERROR_STOP=1 -f "$here/load.sql"

mkdir "$work/site" && cd "$work/site"
tar -xzf "$(npm pack --loglevel=error ol@10.6.1)" --transform 's|.*/||' package/dist/ol.js package/ol.css
cp "$here/index.html" .
echo "== The map is at http://127.0.0.1:${2:-8080}. Stop with Ctrl-C."
python3 "$here/serve.py" "${2:-8080}" &
wait $!
