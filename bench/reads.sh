#!/bin/bash
# reads.sh <binary> [rows, 4000000]: the server's CPU time for reads that miss its cache, beside PostgreSQL 15. The files
# are in the kernel's cache.
set -euo pipefail
binary=$(realpath "$1") rows=${2:-4000000}
here=$(dirname "$(realpath "$0")")
work=$(mktemp -d)
cache=$((rows / 31250))MB
pg_options="-c shared_buffers=$cache -c max_parallel_workers_per_gather=0 -c jit=off"
our_options=(--memory-limit 512MB --cache-size "$cache")
source "$here/servers.sh"
python3 -B "$here/everyday/beyond_cache.py" "$rows" "$our_pid" "host=${host[ours]} port=${port[ours]}" "host=${host[pg]} port=${port[pg]}"
