#!/bin/bash
# everyday.sh <binary> [regular expression]: the server's CPU time for the statements of everyday/*.txt whose names
# match, beside PostgreSQL 15; then for the transactions of TPC-C, if "tpcc" matches, and for deleted rows, large
# values and VACUUM, if "churn" matches. An expression that begins with "cliffs" runs the cliff finder instead, on the
# statements whose text matches when it follows "cliffs_" and their kind.
set -euo pipefail
binary=$(realpath "$1")
here=$(dirname "$(realpath "$0")")
work=$(mktemp -d)
# The CPU time of PostgreSQL's parallel workers would not be counted.
pg_options='-c max_parallel_workers_per_gather=0 -c jit=off'
source "$here/servers.sh"
servers=("$our_pid" "host=${host[ours]} port=${port[ours]}" "host=${host[pg]} port=${port[pg]}")
load() { for server in pg ours; do sql $server -f - < "$here/everyday/$1.sql"; done; }
if [[ ${2:-} = cliffs* ]]; then
    load cliffs
    python3 -B "$here/everyday/cliffs.py" "$2" "${servers[@]}"
    exit
fi
for name in shop services; do
    load $name
    python3 -B "$here/everyday/measure.py" "$here/everyday/$name.txt" "${2:-}" "${servers[@]}"
done
if [[ tpcc =~ ${2:-} ]]; then
    load tpcc
    python3 -B "$here/everyday/tpcc.py" "${servers[@]}"
fi
if [[ churn =~ ${2:-} ]]; then python3 -B "$here/everyday/churn.py" "${servers[@]}"; fi
