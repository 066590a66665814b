#!/bin/bash
# diff_views.sh <expected> <actual>: diff for output with view definitions. PostgreSQL 15 qualifies all their columns, so
# the qualifiers do not count if it is the server of libpq's environment.
set -euo pipefail
if [[ $(psql -XAt -d postgres -c "SELECT to_regclass('pg_wait_events') IS NULL") == f ]]; then exec diff -u "$1" "$2"; fi
unqualified() { sed -E 's/\b[a-z]+\.([a-z])/\1/g' "$1"; }
diff -u <(unqualified "$1") <(unqualified "$2")
