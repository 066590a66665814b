#!/bin/bash
# Checks transaction_timeout and the TCP keepalive settings on the server of libpq's environment.
set -euo pipefail
source "$(dirname "$0")/../harness/timing.sh"

export PGPASSWORD=secret
psql -Xq -c "ALTER ROLE CURRENT_USER PASSWORD '$PGPASSWORD'"

run() { psql -XqAt -h 127.0.0.1 -v VERBOSITY=verbose "$@" 2>&1 || true; }
expect() { [[ $2 == *"$1"* ]] || { echo "no \"$1\" in: $2"; exit 1; }; }
idlers() { run -c "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'idler'"; }

readonly timeout="FATAL:  25P04: terminating connection due to transaction timeout"
expect "$timeout" "$(PGOPTIONS="-c transaction_timeout=20" run -c "SELECT pg_sleep(300)")"
expect "$timeout" "$(run -c "SET transaction_timeout = 20;
    DO 'BEGIN PERFORM pg_sleep(300); EXCEPTION WHEN query_canceled OR others THEN PERFORM pg_sleep(300); END'")"
# A handler can outlive statement_timeout. The timeout may also expire before the block begins, hence the retries.
handle_timeout() {
    run -c "SET statement_timeout = 500" \
        -c "DO 'BEGIN PERFORM pg_sleep(300); EXCEPTION WHEN query_canceled THEN PERFORM pg_sleep(0.01); END'" \
        -c '\echo :SQLSTATE'
}
wait_until output_is 00000 handle_timeout
idle_transaction() {
    echo "BEGIN; CREATE TABLE timed_out (); SET application_name = idler;"
    wait_until output_is 1 idlers
    echo "SET transaction_timeout = 20;"
    wait_until output_is 0 idlers
    echo "COMMIT;"
}
expect "$timeout" "$(idle_transaction | run)"
expect 42P01 "$(run -c "TABLE timed_out")"
expect "LOCATION:  error, wait.cpp:" "$(run -c "SET statement_timeout = 1" -c "SELECT pg_sleep(300)")"

# The kernel reports the time until the first keepalive probe.
has_probe_in() { [[ $(ss -Htno "sport = :$PGPORT") =~ keepalive,$1 ]]; }
{
    echo "SET tcp_keepalives_idle = '500min';"
    wait_until has_probe_in '(49.|500)min'
    echo "RESET tcp_keepalives_idle;"
    wait_until eval "! has_probe_in '(49.|500)min'"
} | run
