#!/bin/bash
# missing_functions.sh [PAGE]: checks the server of libpq's environment against documented_functions.txt, which lists
# each function of the chapter "Functions and Operators" of PostgreSQL 15's manual with its number of overloads.
# Passes if the functions that lack an overload are exactly those in the first column of PAGE's tables. Without PAGE,
# none may be missing.
set -euo pipefail
export LC_ALL=C
missing=$(psql -X -At -v ON_ERROR_STOP=1 -v documented="$(xargs <"$(dirname "$0")/documented_functions.txt")" <<'SQL' | sort
SELECT name FROM string_to_table(:'documented', ' ') item, split_part(item, ':', 1) name
WHERE split_part(item, ':', 2)::int > (SELECT count(*) FROM pg_proc WHERE proname = name AND pronamespace = 11)
SQL
)
listed=
if [ $# -gt 0 ]; then listed=$(grep '^| `' "$1" | cut -d'|' -f2 | grep -oE '[a-z_0-9]+' | sort); fi
diff -u --label listed --label missing <(echo "$listed") <(echo "$missing")
echo "1 passed, 0 failed"
