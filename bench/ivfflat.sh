#!/usr/bin/env bash
# Measures an ivfflat index with a memory limit of 512 MB: the rate of searches for the ten nearest rows at the lowest
# ivfflat.probes that reaches a recall of 0.95. Both servers can also use the operating system's cache.
#   bench/ivfflat.sh BINARY [vectors, 1000000] [dimensions, 768] [data: overlapping or separate] [nodes, 1]
# With PG_BIN, the folder of the programs of a PostgreSQL that has pgvector, against that.
set -euo pipefail
binary=$1
work=$(mktemp -dt aerolith-ivfflat.XXXXXX)
our_options=(--memory-limit 512MB)
# pgvector refuses to build with less memory than its sample needs. Omitting fsync shortens the load.
pg_options="-c shared_buffers=512MB -c maintenance_work_mem=1GB -c fsync=off"
. "$(dirname "$0")/servers.sh"
restart_as_cluster "${5:-1}"
/usr/bin/python3 "$(dirname "$0")/ivfflat.py" "${2:-1000000}" "${3:-768}" "${4:-overlapping}" \
    "host=${host[ours]} port=${port[ours]}" "host=${host[pg]} port=${port[pg]}"
