#!/bin/bash
# full_disk.sh <aerolith>: docs/runbook.md, rehearsed on a small file system in a namespace of its own.
set -euo pipefail
if [[ $# -eq 1 ]]; then
    unshare --map-root-user --mount true || { echo "It needs user namespaces."; exit 77; }
    exec unshare --map-root-user --mount "$0" "$1" inside
fi
binary=$1 work=$(mktemp -d) server=
trap 'status=$?; set +e; kill -9 $server; wait 2>/dev/null; ((status == 0)) || cat "$work/log"; umount "$work/disk"; rm -rf "$work"' EXIT
mkdir "$work/disk"
mount -t tmpfs -o size=150m,mode=700 none "$work/disk"
export PGHOST=$work PGUSER=postgres PGDATABASE=postgres

sql() { psql -XqAt -v VERBOSITY=sqlstate -c "$1" 2>&1; }
source "$(dirname "$0")/../harness/timing.sh"
succeeds_or_exited() { "$@" >/dev/null || ! kill -0 $server; }
await() { wait_until succeeds_or_exited "$@" && kill -0 $server; }
start() {
    export PGPORT=${AEROLITH_TEST_PORT:?run this through tests/harness/isolate.sh}
    "$binary" start --data-dir "$work/disk/data" --socket-dir "$work" --port $PGPORT --http-port 0 2>>"$work/log" &
    server=$!
    await sql 'SELECT 1'
}
fill() { cat /dev/zero >>"$work/disk/filler" 2>/dev/null || true; }
rows=0
insert() { answer=$(sql "INSERT INTO t SELECT md5(random()::text) FROM generate_series(1, $1)") && rows=$((rows + $1)); }
expect_rows() { [[ $(sql 'SELECT count(*) FROM t') == "$rows" ]] || { echo "not $rows rows: $(sql 'SELECT count(*) FROM t')"; return 1; }; }

start
sql 'CREATE TABLE t (word text PRIMARY KEY)'
# Through the memtable, and straight into files.
for size in 20000 200000; do
    insert 1000
    fill
    await grep 'when it is full, writes are refused' "$work/log"
    # The store is to know first: a commit that the log still had room for would wait for it.
    [[ $size -gt 20000 ]] || [[ $(sql CHECKPOINT) == *53100* ]]
    while insert $size; do fill; done
    [[ $answer == *53100* ]] || { echo "refused with: $answer"; exit 1; }
    expect_rows
    rm "$work/disk/filler"
    await insert 1
    await sql CHECKPOINT
    expect_rows
done

# Commits are under way when the store finds out.
sql 'CREATE TABLE busy (n int)'
for round in 1 2 3; do
    writers=()
    for _ in 1 2 3; do
        psql -Xq < <(yes "INSERT INTO busy VALUES ($round);") >/dev/null 2>&1 &
        writers+=($!)
    done
    await sql "SELECT 1 / count(*) FROM busy WHERE n = $round"
    fill
    for _ in 1 2 3; do
        answer=$(sql CHECKPOINT) || [[ $answer == *53100* ]] || { echo "refused with: $answer"; exit 1; }
    done
    expect_rows
    rm "$work/disk/filler"
    await insert 1
    kill "${writers[@]}"
done

fill
kill -9 $server
wait 2>/dev/null
start
expect_rows
echo "1 passed, 0 failed"
