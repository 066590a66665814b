#!/bin/bash
# byzantine_test.sh <aerolith>: four nodes in byzantine mode answer what a quorum has confirmed, and go on without one.
# Then examples/consortium runs on the same nodes.
set -uo pipefail
readonly aerolith=$1
directory=$(mktemp -d)
readonly directory
readonly log=$directory/demo.log
port=${AEROLITH_TEST_PORT:?run this through tests/harness/isolate.sh}
demo=''
passed=0 failed=0

source "$(dirname "$0")/../harness/timing.sh"

clean_up() {
    [[ -n $demo ]] && kill -9 "$demo" 2>/dev/null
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
start_demo() {
    : >"$log"
    setsid "$aerolith" demo --nodes 4 --replication byzantine --data-dir "$directory" --port $port >"$log" 2>&1 &
    demo=$!
    check "starts" "1" "$(await_output 1 grep -c 'the cluster is ready' "$log")"
}
stop_demo() {
    kill -INT $demo
    wait $demo
    check "stops" "0" "$?"
    demo=''
}
confirmed="SELECT replication = 'byzantine' AND cardinality(string_to_array(signers, ',')) >= 3 AND rejected = 0
           FROM aerolith.certificates WHERE consensus_group = 1"

start_demo
check "a table" "" "$(ask 1 'CREATE TABLE t (id int PRIMARY KEY, node int)')"
for node in 1 2 3 4; do check "write at $node" "" "$(ask $node "INSERT INTO t VALUES ($node, $node)")"; done
for node in 1 2 3 4; do check "read at $node" "4" "$(ask $node 'SELECT count(*) FROM t')"; done
check "a quorum confirms" "t" "$(await_output t ask 1 "$confirmed")"
for node in 1 4; do
    psql -X -q -A -t -h "$directory" -p $((port + node - 1)) -U postgres postgres \
        -c "UPDATE t SET node = node WHERE id = $node" -c 'SELECT aerolith.receipt()' >"$directory/receipt$node" 2>&1
    check "a receipt of node $node holds" "The receipt is valid." \
        "$("$aerolith" verify "$directory/receipt$node" --ca "$directory/ca/ca.crt" 2>&1 | head -1)"
done

kill -9 "$(pgrep -P $demo -f "$directory/node1" | head -1)"
check "another leads" "" "$(await_output '' ask 2 'INSERT INTO t VALUES (5, 2)')"
check "three agree" "5" "$(ask 4 'SELECT count(*) FROM t')"
check "nobody lies" "0" "$(ask 3 'SELECT count(*) FROM aerolith.evidence')"
stop_demo

start_demo
check "the data is there" "5" "$(ask 1 'SELECT count(*) FROM t')"
check "it goes on" "" "$(await_output '' ask 3 'INSERT INTO t VALUES (6, 3)')"
stop_demo

"$(dirname "$0")/../../examples/consortium/run.sh" "$aerolith" "$port" "$directory"
check "the consortium example" "0" "$?"

[[ $failed -gt 0 ]] && tail -n 20 "$log" "$directory"/node?.log
echo "$passed passed, $failed failed"
[[ $failed -eq 0 ]]
