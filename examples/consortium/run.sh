#!/usr/bin/env bash
# Four organizations share a cluster in byzantine mode, and one of them misbehaves in three ways. See README.md.
#   examples/consortium/run.sh BINARY [first port, 5481] [directory to keep the data in]
set -euo pipefail
aerolith=$(realpath "${1:?usage: run.sh BINARY [port] [directory]}") port=${2:-5481} kept=${3:-}
work=$(realpath "${kept:-$(mktemp -d)}") demo=''
readonly organizations=('' acme globex initech umbrella) roles=('' alice bob carol mallory)
export PGHOST=$work PGDATABASE=postgres

clean_up() {
    local status=$?
    [[ -z $demo ]] || kill "$demo" 2> /dev/null || true
    wait
    ((status == 0)) || tail -n 20 "$work"/*.log >&2
    [[ -n $kept ]] || rm -rf "$work"
}
trap clean_up EXIT

step() { printf '\n== %s\n' "$1"; }
fail() { echo "FAILED: $1" >&2; exit 1; }

# sql <node> <role> <psql option>...
sql() { psql -XqAt -v ON_ERROR_STOP=1 -p $((port + $1 - 1)) -U "$2" "${@:3}"; }
# member <node> <SQL>: runs the statements as the role of that node's organization.
member() { sql "$1" "${roles[$1]}" -c "$2"; }

# eventually <command>...: repeats the command until it succeeds, and leaves its output in $output.
eventually() {
    local deadline=$((SECONDS + ${AEROLITH_HANG_TIMEOUT:-120}))
    until output=$("$@" 2>&1); do
        kill -0 "$demo" 2> /dev/null || fail 'the cluster has stopped'
        ((SECONDS < deadline)) || fail "timed out: $*: $output"
        sleep 0.1
    done
}
# prints <expected> <command>...: succeeds if the command prints exactly that.
prints() { local got; got=$("${@:2}" 2>&1); echo "$got"; [[ $got == "$1" ]]; }
# rejected <words> <command>...: succeeds if the command fails with a message that contains the words.
rejected() { local got; got=$("${@:2}" 2>&1) && return 1; echo "$got"; [[ $got == *"$1"* ]]; }
# misbehave <failpoint>: makes node 4 act like a modified server.
misbehave() { mkdir -p "$work/node4/failpoints"; touch "$work/node4/failpoints/$1"; }

step 'Four organizations start one node each. Two operators approve the label of each node.'
"$aerolith" demo --nodes 4 --replication byzantine --data-dir "$work" --port "$port" -- --failpoints \
    > "$work/consortium.log" 2>&1 &
demo=$!
eventually grep -q 'the cluster is ready' "$work/consortium.log"
eventually prints 4 sql 1 postgres -c "SELECT count(*) FROM aerolith.nodes WHERE role = 'voter'"
approve() { sql 1 postgres -c "$1" || sql 2 postgres -c "$1"; }
for node in 1 2 3 4; do
    organization=${organizations[node]} role=${roles[node]}
    eventually approve "ALTER NODE $node SET (organization = '$organization')"
    eventually sql 1 postgres -c "
        CREATE ROLE $role LOGIN IN ROLE pg_operate_cluster; ALTER ROLE $role SET aerolith.organization = '$organization';
        CREATE SCHEMA $organization AUTHORIZATION $role; GRANT USAGE ON SCHEMA $organization TO PUBLIC"
    sed -i "1i local all $role trust" "$work/node$node/pg_hba.conf"
    eventually sql "$node" postgres -c 'SELECT pg_reload_conf()'
    eventually member "$node" 'SELECT 1'
done

step 'They disable the superuser, so each node has only the authority of its own role.'
eventually sql 1 postgres -c 'ALTER ROLE postgres NOLOGIN'
eventually prints 4 member 1 'SELECT count(*) FROM aerolith.node_authority WHERE NOT is_unrestricted'
member 1 "SELECT format('node %s: %s', node, organization) FROM aerolith.node_authority ORDER BY node"

step 'Acme lists its parts, and Globex orders one.'
eventually member 1 'CREATE TABLE acme.part (id int PRIMARY KEY, price int); INSERT INTO acme.part VALUES (1, 100);
                     GRANT SELECT, REFERENCES ON acme.part TO PUBLIC'
eventually member 2 'CREATE TABLE globex.purchase (part int PRIMARY KEY REFERENCES acme.part);
                     INSERT INTO globex.purchase VALUES (1); GRANT SELECT ON globex.purchase TO PUBLIC'

step "1. Umbrella's node skips its privilege checks, and lowers Acme's price."
misbehave privileges.skipped
eventually rejected 'the replicas rejected the commit' member 4 'UPDATE acme.part SET price = 1'
echo "$output"
eventually prints 100 member 3 'SELECT price FROM acme.part'
echo "Initech still reads the price $output."

step "It also deletes Globex's bid from an endorsed table, into which it may only insert."
eventually member 1 'CREATE TABLE acme.bid (bidder name DEFAULT current_user PRIMARY KEY, price int) WITH (endorsed);
                     GRANT SELECT, INSERT (price) ON acme.bid TO PUBLIC'
eventually member 2 'INSERT INTO acme.bid (price) VALUES (90) ON CONFLICT DO NOTHING'
misbehave lie.unendorsed_commit
eventually rejected 'only 1 of the required 2 nodes' member 4 'DELETE FROM acme.bid'
echo "$output"
eventually prints 90 member 3 'SELECT price FROM acme.bid'
echo "Initech still reads the bid of $output."

step "2. Umbrella tries to remove Acme's node."
eventually rejected 'needs the approval of more nodes' member 4 'ALTER NODE 1 REMOVE'
echo "$output"
eventually prints 2 member 1 "SELECT needed FROM aerolith.proposals WHERE approved_by = '4'"
eventually prints 4 member 1 "SELECT count(*) FROM aerolith.nodes WHERE role = 'voter'"
echo "The cluster still has $output voters."

step "3. As the leader, Umbrella's node lets Acme delete a part while Globex orders it."
misbehave lie.grant_row_locks
shard=$(member 1 'SELECT min(shard_id) FROM aerolith.shards WHERE consensus_group > 1')
# An honest leader makes the DELETE wait for the order's lock on the part.
break_foreign_key() {
    local part outcome
    [[ $(member 1 'SELECT node FROM aerolith.evidence') != 4 ]] || return 0
    member 1 "ALTER SHARD $shard LEADER TO NODE 4" || return
    part=$(member 1 'INSERT INTO acme.part SELECT 100 + (random() * 1e9)::int, 50 RETURNING id') || return
    outcome=$(sql 2 bob -c "BEGIN; INSERT INTO globex.purchase VALUES ($part)" \
        -c "\\! psql -Xq -p $port -U alice -c \"SET lock_timeout = '2s'; DELETE FROM acme.part WHERE id = $part\"" \
        -c COMMIT 2>&1) || true
    echo "$outcome"
    [[ $outcome == *'granted a conflicting lock'* ]]
}
eventually break_foreign_key
echo "$output"
for node in 1 2 3; do eventually prints 4 member "$node" 'SELECT node FROM aerolith.evidence'; done
eventually prints 0 member 3 'SELECT count(*) FROM globex.purchase WHERE part NOT IN (SELECT id FROM acme.part)'
echo "Initech finds $output orders without a part."

step 'The other three carry on under another leader.'
eventually member 1 'INSERT INTO acme.part VALUES (2, 70) ON CONFLICT DO NOTHING'
eventually member 2 'INSERT INTO globex.purchase VALUES (2) ON CONFLICT DO NOTHING'
eventually prints 70 member 3 'SELECT price FROM globex.purchase JOIN acme.part ON id = part WHERE id = 2'
echo "Globex has ordered a new part for $output."
eventually prints t member 1 'SELECT leader <> 4 FROM aerolith.raft_groups WHERE consensus_group = 1'

step 'Each of them has the evidence.'
eventually sql 3 carol -P format=aligned -P tuples_only=off -P footer=off -c 'SELECT node, violation FROM aerolith.evidence'
echo "$output"
member 1 'SELECT proof FROM aerolith.evidence' > "$work/proof.json"

step 'The cluster stops. Anyone with the CA certificate can check the proof.'
kill "$demo"
wait "$demo" || fail 'the cluster did not stop cleanly'
demo=''
output=$("$aerolith" verify "$work/proof.json" --ca "$work/ca/ca.crt" 2>&1) || fail "$output"
echo "$output"
[[ $output == 'The proof is valid: node 4 '* ]] || fail 'the proof does not name node 4'
