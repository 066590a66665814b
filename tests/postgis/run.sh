#!/bin/bash
# run.sh <build folder> <server> <calls>: starts PostgreSQL and a server of with_server, and runs the comparisons.
set -euo pipefail
here=$(dirname "$(realpath "$0")") build=$(realpath "$1")
with_server=$build/tests/harness/with_server sources=$build/postgis/source

if [[ ! -v AEROLITH_POSTGIS_STAGE ]]; then
    [[ -d $sources ]] || "$here/../harness/debian_source.sh" bookworm postgis "$sources" '*/regress/core/*'
    AEROLITH_POSTGIS_STAGE=oracle exec "$with_server" --server postgres -- "$0" "$@"
elif [[ $AEROLITH_POSTGIS_STAGE == oracle ]]; then
    export ORACLE="host=$PGHOST port=$PGPORT user=$PGUSER dbname=postgres"
    AEROLITH_POSTGIS_STAGE=ours exec "$with_server" --server "$2" --binary "$build/aerolith" -- "$0" "$@"
fi
"$here/loaders.sh"
"$here/geodjango.sh" "$build/postgis/django"
"$here/regress.py" "$sources/regress/core" "$build/postgis"
"$here/calls.py" "$3"
"$here/searches.py" $(($3 / 5))
"$here/transfers.py" "$build/aerolith"
