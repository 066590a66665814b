#!/bin/bash
# everyday.sh <binary> [regular expression]: the server's CPU time for the statements of everyday/workloads.txt whose
# names match, beside PostgreSQL 15.
set -euo pipefail
binary=$(realpath "$1")
here=$(dirname "$(realpath "$0")")
work=$(mktemp -d)
# The CPU time of PostgreSQL's parallel workers would not be counted.
pg_options='-c max_parallel_workers_per_gather=0 -c jit=off'
source "$here/servers.sh"
for server in pg ours; do sql $server -f - < "$here/everyday/schema.sql"; done
python3 "$here/everyday/measure.py" "$here/everyday/workloads.txt" "${2:-}" "$our_pid" \
    "host=${host[ours]} port=${port[ours]}" "host=${host[pg]} port=${port[pg]}"
