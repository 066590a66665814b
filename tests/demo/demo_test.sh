#!/bin/bash
# demo_test.sh <aerolith>: three nodes are one database, one may be killed and come back, and the data outlives a stop.
set -uo pipefail
readonly aerolith=$1
directory=$(mktemp -d)
readonly directory
readonly log=$directory/demo.log
port=${AEROLITH_TEST_PORT:?run this through tests/harness/isolate.sh}
demo='' stray=''
passed=0 failed=0

source "$(dirname "$0")/../harness/timing.sh"

clean_up() {
    [[ -n $demo ]] && kill -9 "$demo" 2>/dev/null
    [[ -n $stray ]] && kill -9 "$stray" 2>/dev/null
    wait_until no_server_in "$directory"
    rm -rf "$directory"
}
trap clean_up EXIT

ask() {  # ask <node> <SQL>
    psql -X -q -A -t -h "$directory" -p $((port + $1 - 1)) -U postgres postgres -c "$2" 2>&1
}
check() {  # check <what> <expected> <got>
    if [[ $2 == "$3" ]]; then
        passed=$((passed + 1))
    else
        failed=$((failed + 1))
        printf '%s\n    expected %s\n    got      %s\n' "$1" "$2" "$3"
    fi
}
start_demo() {  # start_demo <option>...
    : >"$log"
    setsid env -u AEROLITH_NO_PASSWORD "$aerolith" demo --data-dir "$directory" --port $port "$@" >"$log" 2>&1 &
    demo=$!
    check "starts" "1" "$(await_output 1 grep -c 'the cluster is ready' "$log")"
}
stop_demo() {
    kill -INT $demo
    wait $demo
    check "stops" "0" "$?"
    demo=''
}

logs_in() {  # logs_in <node>: with the password that the demo has printed
    AEROLITH_PASSWORD=$(sed -n 's/.*user postgres, password //p' "$log") \
        "$aerolith" sql -h 127.0.0.1 -p $((port + $1 - 1)) -Atc 'SELECT user' 2>&1
}

start_demo
for node in 1 2 3; do check "the password at $node" "postgres" "$(logs_in $node)"; done
check "the logs are in files" "0 3" "$(grep -c LOG: "$log") $(grep -l LOG: "$directory"/node?.log | wc -l)"
check "a table" "" "$(ask 1 'CREATE TABLE t (id int PRIMARY KEY, node int)')"
for node in 1 2 3; do check "write at $node" "" "$(ask $node "INSERT INTO t VALUES ($node, $node)")"; done
for node in 1 2 3; do check "read at $node" "3" "$(ask $node 'SELECT count(*) FROM t')"; done

for node in 1 2 3; do
    psql -X -q -A -t -h "$directory" -p $((port + node - 1)) -U postgres postgres \
        -c "UPDATE t SET node = node WHERE id = $node" -c 'SELECT aerolith.receipt()' >"$directory/receipt$node" 2>&1
    check "a receipt of node $node holds" "The receipt is valid." \
        "$("$aerolith" verify "$directory/receipt$node" --ca "$directory/ca/ca.crt" 2>&1 | head -1)"
done
sed 's/"index":[0-9]*/"index":1/' "$directory/receipt1" >"$directory/forged"
"$aerolith" verify "$directory/forged" --ca "$directory/ca/ca.crt" >/dev/null 2>&1
check "a forged one does not" "1" "$?"
check "nobody lies" "0" "$(ask 2 'SELECT count(*) FROM aerolith.evidence')"
check "a quorum signs" "t" "$(ask 1 "SELECT replication = 'crash' AND index > 0 AND signers LIKE '%,%' AND rejected = 0 FROM aerolith.certificates")"

victim=$(pgrep -P $demo -f "$directory/node3" | head -1)
kill -9 "$victim"
check "its end is told" "1" "$(await_output 1 grep -c 'node 3 has exited (signal 9)' "$log")"
check "two go on" "" "$(await_output '' ask 1 'INSERT INTO t VALUES (4, 1)')"
check "two agree" "4" "$(ask 2 'SELECT count(*) FROM t')"
read -ra again <<<"$(grep -A1 'node 3 has exited' "$log" | tail -1)"
"$aerolith" "${again[@]:1}" >"$directory/again.log" 2>&1 &
stray=$!
check "it comes back" "4" "$(await_output 4 ask 3 'SELECT count(*) FROM t')"
check "it writes" "" "$(ask 3 'INSERT INTO t VALUES (5, 3)')"
check "all know" "5" "$(ask 1 'SELECT count(*) FROM t')"
kill -INT $stray
wait $stray
stray=''
stop_demo

start_demo --load --load-rate 50
check "the data is there" "5" "$(ask 2 'SELECT count(*) FROM t')"
check "the password is there" "postgres" "$(logs_in 2)"
check "the load runs" "t" "$(await_output t ask 2 "SELECT count(*) > 10 FROM demo.transfer")"
check "status" "3" "$(PGPORT=$port "$aerolith" status | grep -c ':[0-9]*  *voter')"
kill -9 "$(pgrep -P $demo -f "$directory/node1" | head -1)"
check "another leads" "" "$(await_output '' ask 2 'INSERT INTO t VALUES (6, 2)')"
check "the others agree" "6" "$(ask 3 'SELECT count(*) FROM t')"
transfers=$(ask 2 'SELECT count(*) FROM demo.transfer')
check "the load goes on" "t" "$(await_output t ask 2 "SELECT count(*) > $transfers + 5 FROM demo.transfer")"
check "it loses no money" "10000000" "$(ask 3 'SELECT sum(balance) FROM demo.account')"
check "stop ends one node" "Stopped the server in $directory/node3." "$("$aerolith" stop -p $((port + 2)))"
status_fails() { "$aerolith" status -p $((port + 1)) 2>&1 | grep -c 'reaches no quorum'; }
check "status without a quorum" "1" "$(await_output 1 status_fails)"
check "stop ends the demo" "Stopped the demo cluster in $directory." "$(PGPORT=$((port + 1)) "$aerolith" stop)"
wait $demo
check "stops" "0" "$?"
demo=''
check "the load reports no error" "" "$(grep -E 'client of --load|FATAL' "$log")"

[[ $failed -gt 0 ]] && tail -n 20 "$log" "$directory"/node?.log
echo "$passed passed, $failed failed"
[[ $failed -eq 0 ]]
