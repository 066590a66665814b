#!/bin/bash
# Loads two collections and indexes them: the languages of ISO 639-3 (Debian's iso-codes) under the JSON Schema that comes with
# them, and the generated log of a web shop (EVENTS of them, 500,000).
# Arguments go to psql: `load.sh -h /path/to/socket -p 5433 -U postgres postgres`.
set -euo pipefail
cd "$(dirname "$0")"
readonly iso=/usr/share/iso-codes/json events=${EVENTS:-500000}

run() { psql -X -q -v ON_ERROR_STOP=1 "$@"; }

echo "Languages"
run "$@" -v iso="$iso" -f languages.sql
echo "$events events"
run "$@" -c "CREATE TABLE event (id bigint PRIMARY KEY, doc jsonb)"
awk -v n="$events" -f events.awk | run "$@" -c "COPY event FROM STDIN"
echo "Their index"
run "$@" -c "CREATE INDEX event_doc ON event USING gin (doc)" -c "ANALYZE event, language"
