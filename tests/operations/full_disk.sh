#!/bin/bash
# full_disk.sh <aerolith>: docs/operations/runbook.md, rehearsed on a small file system in a namespace of its own.
set -euo pipefail
if [[ $# -eq 1 ]]; then
    unshare --map-root-user --mount true || { echo "It needs user namespaces."; exit 77; }
    exec unshare --map-root-user --mount "$0" "$1" inside
fi
binary=$1 work=$(mktemp -d) server=
trap 'status=$?; set +e; kill -9 $server; wait 2>/dev/null; ((status == 0)) || cat "$work/log"; umount "$work/disk"; rm -rf "$work"' EXIT
mkdir "$work/disk"
mount -t tmpfs -o size=400m,mode=700 none "$work/disk"
export PGHOST=$work PGUSER=postgres PGDATABASE=postgres

sql() { psql -XqAt -v VERBOSITY=sqlstate -c "$1" 2>&1; }
source "$(dirname "$0")/../harness/timing.sh"
succeeds_or_exited() { "$@" >/dev/null || ! kill -0 $server; }
await() { wait_until succeeds_or_exited "$@" && kill -0 $server; }
start() {
    export PGPORT=${AEROLITH_TEST_PORT:?run this through tests/harness/isolate.sh}
    "$binary" start --data-dir "$work/disk/data" --socket-dir "$work" --port $PGPORT --http-port $((PGPORT + 1)) 2>>"$work/log" &
    server=$!
    await sql 'SELECT 1'
}
fill() { cat /dev/zero >>"$work/disk/filler" 2>/dev/null || true; }
rows=0
insert() { answer=$(sql "INSERT INTO t SELECT md5(random()::text) FROM generate_series(1, $1)") && rows=$((rows + $1)); }
expect_rows() { [[ $(sql 'SELECT count(*) FROM t') == "$rows" ]] || { echo "not $rows rows: $(sql 'SELECT count(*) FROM t')"; return 1; }; }

expect() { [[ $2 == *"$1"* ]] || { echo "line ${BASH_LINENO[0]}: no \"$1\" in: $2"; return 1; }; }
readiness() { exec 3<>"/dev/tcp/127.0.0.1/$((PGPORT + 1))" && printf 'GET /ready HTTP/1.0\r\n\r\n' >&3 && cat <&3; }
metric() { sql "SELECT value FROM aerolith.node_metrics WHERE name = '$1'"; }
has_reserve() { [[ $(metric disk_reserved_bytes) == $((64 << 20)) ]]; }
store_megabytes() { { du -sm "$work/disk/data/store" 2>/dev/null || true; } | cut -f1; }
restart() { kill -9 $server; wait $server 2>/dev/null || true; start; }
# Inserts incompressible rows into the table until the server rejects them. The deletions give VACUUM FULL work.
grow() {
    while answer=$(sql "DELETE FROM $1 WHERE ctid = (SELECT ctid FROM $1 LIMIT 1);
                        INSERT INTO $1 SELECT gen_random_bytes(1000) FROM generate_series(1, 4000)"); do :; done
    expect 53100 "$answer"
}

start
sql 'CREATE TABLE t (word text PRIMARY KEY)'
# Through the memtable, and straight into files.
for size in 20000 200000; do
    insert 1000
    fill
    await grep 'writes will be rejected when it is full' "$work/log"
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

await has_reserve
fill
restart
expect_rows
rm "$work/disk/filler"
await has_reserve

# The procedure of the runbook, on a disk that the database has filled and another program has topped up.
sql "CREATE EXTENSION pgcrypto; CREATE ROLE plain LOGIN PASSWORD 'p';
     CREATE TABLE dropped (b bytea); ALTER TABLE dropped OWNER TO plain;
     CREATE TABLE truncated (b bytea, tags int[]); CREATE INDEX ON truncated USING gin (tags)"
for removal in 'DROP TABLE dropped' 'TRUNCATE truncated'; do
    table=${removal##* }
    # In the second round, every login and statement needs an audit record.
    [[ $table == dropped ]] || sql "ALTER ROLE ALL SET pgaudit.log = 'all'"
    grow "$table"
    fill
    stored=$(store_megabytes)
    before=$(sql 'SELECT now()')
    expect 'disk of the data directory is full' "$(readiness)"
    expect 1 "$(metric disk_full)"
    expect 53100 "$(sql "BEGIN; DELETE FROM t; ROLLBACK")"
    expect 53100 "$(sql "CREATE TABLE copied AS SELECT 1")"
    expect 53100 "$(sql "SELECT lo_from_bytea(0, 'large')")"
    expect 'then run VACUUM' "$(psql -Xc "COPY t FROM STDIN" 2>&1 </dev/null)"
    expect_rows
    [[ $table == dropped ]] || expect 'is full' "$(PGHOST=127.0.0.1 PGUSER=plain PGPASSWORD=p sql 'SELECT 1')"
    # This compaction runs out of space, unless an automatic one has just done its work. That must not block the repair.
    if [[ $table == dropped ]]; then
        answer=$(psql -Xq -v VERBOSITY=sqlstate -c 'SET ROLE plain' -c 'VACUUM FULL dropped' 2>&1) || expect 53100 "$answer"
    fi
    sql "$removal"
    psql -Xq -c 'SET ROLE plain' -c 'VACUUM pg_class'
    expect "$rows" "$(sql "SELECT count(*) FROM t AS OF SYSTEM TIME '$before'")"
    expect 1 "$(metric disk_full)"
    expect 'discarding the history' "$(psql -Xc VACUUM 2>&1)"
    (($(store_megabytes) < stored / 2)) || { echo "VACUUM leaves $(store_megabytes) of $stored MB"; exit 1; }
    rm "$work/disk/filler"
    await insert 1
    expect 'ready' "$(readiness)"
    await has_reserve
    # The discarded history must not appear to be there after a restart.
    restart
    expect 72000 "$(sql "SELECT count(*) FROM t AS OF SYSTEM TIME '$before'")"
    expect_rows
done
echo "1 passed, 0 failed"
