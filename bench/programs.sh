#!/usr/bin/env bash
# Measures functions of one's own against PostgreSQL 15 in the same run: loops, recursion and texts in PL/pgSQL, rows through a
# trigger, calls of a small SQL function in a scan. The median of several runs, in milliseconds.
#   bench/programs.sh BINARY [runs, 3] [thousands of rows, 1000]
set -euo pipefail
binary=$1 runs=${2:-3} thousands=${3:-1000}
work=$(mktemp -d /tmp/aerolith-programs.XXXXXX)
. "$(dirname "$0")/servers.sh"

for server in pg ours; do
    sql $server > /dev/null << SQL
CREATE FUNCTION fib(n int) RETURNS int LANGUAGE plpgsql AS
  'BEGIN IF n < 2 THEN RETURN n; END IF; RETURN fib(n - 1) + fib(n - 2); END';
CREATE FUNCTION small(a int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT a * 2 + 1';
CREATE TABLE plain (a int, b int);
CREATE TABLE guarded (a int, b int);
CREATE FUNCTION set_b() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.b := NEW.a + 1; RETURN NEW; END';
CREATE TRIGGER sets BEFORE INSERT ON guarded FOR EACH ROW EXECUTE FUNCTION set_b();
INSERT INTO plain SELECT g, g FROM generate_series(1, $thousands * 1000) g;
VACUUM ANALYZE;
SQL
done

printf '%-44s %12s %12s\n' '' aerolith postgresql
median() {
    { echo '\timing on'; for _ in $(seq "$runs"); do echo "$2;"; done; } | sql "$1" |
        awk '/^Time: / { print $2 }' | sort -n | awk '{ t[NR] = $1 } END { print t[int((NR + 1) / 2)] }'
}
measure() {  # name, statement
    awk -v name="$1" -v ours="$(median ours "$2")" -v pg="$(median pg "$2")" \
        'BEGIN { printf "%-44s %12.1f %12.1f ms   x %.2f\n", name, ours, pg, pg / ours }'
}
measure 'a loop of 10 million integer steps' 'DO $$ DECLARE s bigint := 0; BEGIN FOR i IN 1..10000000 LOOP s := s + i; END LOOP; END $$'
measure 'fib(25), recursive' 'SELECT fib(25)'
measure 'a text of 100,000 letters, one by one' "DO \$\$ DECLARE s text := ''; BEGIN FOR i IN 1..100000 LOOP s := s || 'x'; END LOOP; END \$\$"
measure "$thousands,000 rows through a BEFORE trigger" "INSERT INTO guarded (a) SELECT g FROM generate_series(1, $thousands * 1000) g"
measure 'the same without a trigger' "INSERT INTO plain (a) SELECT g FROM generate_series(1, $thousands * 1000) g"
# Both scans meet the table as it is once it has been read a few times.
sql ours -c 'ALTER TABLE plain SET (segments = on)' -c 'SELECT sum(a) FROM plain' > /dev/null
sql pg -c 'VACUUM plain' -c 'SELECT sum(a) FROM plain' > /dev/null
measure 'a SQL function in a scan' 'SELECT sum(small(a)::bigint) FROM plain'
measure 'its expression written out' 'SELECT sum((a * 2 + 1)::bigint) FROM plain'
