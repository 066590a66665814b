#!/usr/bin/env bash
# Records payments, falsifies one on a stopped node, and shows an auditor detecting that. See README.md.
#   examples/ledger/run.sh BINARY [port, 5499]
set -euo pipefail
aerolith=$(realpath "$1") port=${2:-5499} work=$(mktemp -d)
cd "$work"
trap 'stop; rm -rf "$work"' EXIT

sql() { psql -h "$work" -p "$port" -U postgres -d postgres -XqAt -v ON_ERROR_STOP=1 -c "$1"; }
stop() { kill -INT "$server" && wait "$server" || true; }
step() { printf '\n== %s\n' "$1"; }
start() {
    "$aerolith" start --data-dir "$work/data" --port "$port" --socket-dir "$work" >> log 2>&1 &
    server=$!
    until sql 'SELECT 1' > /dev/null 2>&1; do
        kill -0 "$server" || { cat log; exit 1; }
        sleep 0.1
    done
}
audit() {
    sql 'SELECT * FROM aerolith.ledger_export()' > export.txt
    "$aerolith" verify export.txt --ca auditor.crt --since auditor.checkpoint
}

step 'The bank records payments. An administrator secretly copies the data directory after the first one.'
start
sql "CREATE TABLE payment (id int PRIMARY KEY, payee text, amount numeric) WITH (ledger = 'append_only')"
sql "INSERT INTO payment VALUES (1, 'Alice', 120)"
sql 'SELECT aerolith.ledger_checkpoint()' > /dev/null
stop
cp -a data copy
start
sql "INSERT INTO payment VALUES (2, 'Mallory', 9000), (3, 'Bob', 75)"
sql 'TABLE payment'

step 'The auditor keeps the CA certificate and a checkpoint, and checks the ledger.'
cp data/ledger/ca.crt auditor.crt
sql 'SELECT aerolith.ledger_checkpoint()' > auditor.checkpoint
audit

step 'One payment can be proven without showing the others.'
sql 'SELECT aerolith.ledger_inclusion_proof(ledger_position) FROM payment FOR SYSTEM_TIME ALL WHERE id = 2' > proof.txt
"$aerolith" verify proof.txt --ca auditor.crt

step 'Not even a superuser can change it with SQL.'
sql 'UPDATE payment SET amount = 90 WHERE id = 2' && exit 1

step 'The administrator stops the node, swaps its files, and records the payments again with a smaller amount.'
stop
rm -r data
mv copy data
start
sql "INSERT INTO payment VALUES (2, 'Mallory', 90), (3, 'Bob', 75)"
sql 'TABLE payment'

step 'The forged ledger has a genuine signature, but the auditor detects the change.'
! audit
