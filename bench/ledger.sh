#!/usr/bin/env bash
# Measures inserts at 8 clients into a ledger table, a plain table, and a PostgreSQL table with a hash-chaining trigger;
# then bulk inserts, sealing and the size of a proof.
#   bench/ledger.sh BINARY [seconds, 5] [bulk rows, 1000000]
set -euo pipefail
binary=$1 seconds=${2:-5} rows=${3:-1000000} here=$(dirname "$(realpath "$0")")
work=$(mktemp -d /tmp/aerolith-ledger.XXXXXX)
. "$here/servers.sh"

columns='id bigserial PRIMARY KEY, payee text, amount bigint'
sql ours -c "CREATE TABLE plain ($columns)" -c "CREATE TABLE ledger ($columns) WITH (ledger = 'append_only')"
sql pg <<TEXT
CREATE TABLE chained ($columns, hash bytea);
CREATE TABLE head AS SELECT ''::bytea AS hash;
CREATE FUNCTION chain() RETURNS trigger LANGUAGE plpgsql AS
    'BEGIN UPDATE head SET hash = sha256(hash || record_send(NEW)) RETURNING hash INTO NEW.hash; RETURN NEW; END';
CREATE TRIGGER chain BEFORE INSERT ON chained FOR EACH ROW EXECUTE FUNCTION chain();
TEXT

rate() {
    echo "INSERT INTO $2 (payee, amount) VALUES ('a supplier', 1250)" > "$work/insert.sql"
    run_pgbench "$1" -n -c 8 -j 2 -M prepared -T "$seconds" -f "$work/insert.sql" | awk '/^tps/ { print $3 }'
}
for _ in $(seq "${ROUNDS:-3}"); do
    echo "$(rate ours ledger) $(rate ours plain) $(rate pg chained)"
done | awk '{ printf "%.2f x a plain table, %.2f x the trigger: %d inserts/s\n", $1 / $2, $1 / $3, $1 }' | middle

timed() { echo "$1: $(sql ours -c '\timing on' -c "$2" | awk '/^Time/ { print $2 }') ms"; }
for table in plain ledger; do
    timed "$rows rows into $table" "INSERT INTO $table (payee, amount) SELECT 'a supplier', generate_series(1, $rows)"
done
timed 'sealing and signing all entries' 'SELECT aerolith.ledger_checkpoint()'
sql ours -c "SELECT format('a proof among %s entries: %s bytes', split_part(proof, ' ', 4), length(proof))
             FROM aerolith.ledger_inclusion_proof(1) proof"
timed 'a proof with a new checkpoint' 'SELECT aerolith.ledger_inclusion_proof(1)'
