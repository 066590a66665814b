#!/usr/bin/env bash
# Loads, indexes, updates and deletes a table that is larger than memory, in PostgreSQL 15 and in a server with --memory-limit 512MB.
# Prints the seconds of each step, the peak resident memory, and how long another table's commits wait during a large commit.
#   bench/large.sh BINARY [MB of rows, 5000] [nodes, 1] [bytes per row, 500]
set -euo pipefail
binary=$1 megabytes=${2:-5000} nodes=${3:-1} row_bytes=${4:-500}
work=$(mktemp -d /tmp/aerolith-bench.XXXXXX)
pg_options='-c shared_buffers=256MB -c maintenance_work_mem=128MB'
our_options=(--memory-limit 512MB)
. "$(dirname "$0")/servers.sh"
restart_as_cluster "$nodes"

rows=$((megabytes * 1000000 / row_bytes))
python3 - "$rows" "$row_bytes" > "$work/rows" << 'PYTHON'
import random, sys
rows, size = map(int, sys.argv[1:])
random.seed(1)
words = [random.randbytes(random.randint(2, 5)).hex() for _ in range(5000)]
text = ' '.join(random.choices(words, k=2_000_000))
for first in range(1, rows + 1, 10_000):
    sys.stdout.write(''.join(
        f'{i}\t{(h := i * 2654435761 % 2**32) % 1000000}\t{h:08x}{i:08x}\t0\t{text[(at := h % (len(text) - size)):at + size - 35]}\n'
        for i in range(first, min(first + 10_000, rows + 1))))
PYTHON

steps=(COPY 'CREATE INDEX ON t (customer)' 'CREATE INDEX ON t (code)' 'UPDATE t SET n = n + 1' 'DELETE FROM t')
declare -A took
# Prints the longest time, in seconds, that a small commit takes until the file `stop` exists.
longest_small_commit() {
    while [ ! -e "$work/stop" ]; do echo 'UPDATE small SET n = n + 1;'; sleep 0.02; done |
        sql "$1" -c '\timing' -f - | awk '/^Time/ && $2 > most { most = $2 } END { printf "%.2f", most / 1000 }'
}
for server in ours pg; do
    sql $server -c 'CREATE TABLE t (id bigint PRIMARY KEY, customer int, code text, n int, body text)' -c 'CREATE TABLE small AS SELECT 0 AS n'
    for step in "${steps[@]}"; do
        rm -f "$work/stop"
        longest_small_commit $server > "$work/wait" &
        statement=$step
        [ "$step" = COPY ] && statement="\\copy t FROM '$work/rows'"
        sql $server -c '\timing' -c BEGIN -c "$statement" -c COMMIT | awk '/^Time/ { all += $2; last = $2 } END { printf "%.1f %.1f\n", all / 1000, last / 1000 }' > "$work/took"
        touch "$work/stop"; wait $!
        took[$server.$step]="$(cat "$work/took") $(cat "$work/wait")"
    done
    if [ $server = ours ]; then
        peak=$(for pid in "${our_pids[@]}"; do awk '/^VmHWM/ { printf "%d MB ", $2 / 1024 }' "/proc/$pid/status"; done)
        kill "$our_pid"; wait "$our_pid" 2> /dev/null || true
        rm -rf "$work/ours"
    fi
done

echo "$rows rows of $row_bytes bytes on $nodes node(s); peak resident memory: $peak"
printf '%-30s %8s %8s %14s %12s %8s\n' seconds ours COMMIT 'others wait' postgresql ratio
for step in "${steps[@]}"; do echo "$step|${took[ours.$step]// /|}|${took[pg.$step]// /|}"; done | awk -F '|' '
    { printf "%-30s %8.1f %8.1f %14.2f %12.1f %8.2f\n", $1, $2, $3, $4, $5, $5 / $2; ours += $2; pg += $5 }
    END { printf "%-30s %8.1f %8s %14s %12.1f %8.2f\n", "total", ours, "", "", pg, pg / ours }'
