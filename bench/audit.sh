#!/usr/bin/env bash
# Measures point reads and inserts at 8 clients with auditing off, on for another table, and on for their table; then
# the query for the accesses to one table, with and without the index.
#   bench/audit.sh BINARY [seconds, 5]
set -euo pipefail
binary=$1 seconds=${2:-5} here=$(dirname "$(realpath "$0")")
work=$(mktemp -d /tmp/aerolith-audit.XXXXXX)
. "$here/servers.sh"

sql ours -c "CREATE TABLE busy (id bigserial PRIMARY KEY); INSERT INTO busy DEFAULT VALUES; CREATE TABLE quiet ();
             CREATE ROLE busy; GRANT ALL ON busy TO busy; CREATE ROLE quiet; GRANT ALL ON quiet TO quiet"

rate() {
    sql ours -c "ALTER ROLE ALL SET pgaudit.role = '$1'"
    run_pgbench ours -n -c 8 -j 2 -M prepared -T "$seconds" -f "$work/statement.sql" | awk '/^tps/ { print $3 }'
}
for statement in 'SELECT id FROM busy WHERE id = 1' 'INSERT INTO busy DEFAULT VALUES'; do
    echo "$statement" | tee "$work/statement.sql"
    for _ in $(seq "${ROUNDS:-3}"); do
        echo "$(rate busy) $(rate quiet) $(rate '')"
    done | awk '{ printf "%.2f x if audited (%d/s), %.2f x if another table is\n", $1 / $3, $1, $2 / $3 }' | middle
done

sql ours -c 'SET pgaudit.role = quiet' -c 'TABLE quiet' -c 'SELECT aerolith.ledger_checkpoint()' > /dev/null
sql ours -c "SELECT count(*) || ' records' FROM aerolith.audit_log"
for condition in "relation = 'quiet'::regclass" "object_name = 'public.quiet'"; do
    echo "$condition: $(sql ours -c '\timing on' -c "SELECT * FROM aerolith.who_accessed WHERE $condition" | tail -1)"
done
