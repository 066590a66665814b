#!/bin/bash
# check_files.sh <dumps> <results> [<reference results>]
# Loads each .sql file of the folder <dumps> into the server of libpq's environment, and dumps it into <results>.
# With the results of a run on PostgreSQL, also restores each dump, prints a summary, and fails if a file does.
# The files run as a superuser and leave roles behind: use a disposable server.
set -uo pipefail
major=$(pg_dump --version | grep -oE '[0-9]+' | head -n 1)
export PGOPTIONS=-caerolith.announced_version=$((major < 18 ? major : 18))
export LC_ALL=C
dumps=${1:?folder of dumps} results=${2:?folder for results} reference=${3:-}
mkdir -p "$results"

# Creates the roles that a dump of one database expects. Roles that exist or are reserved fail harmlessly.
create_roles() {
    grep -aE '^(ALTER .* OWNER TO|GRANT|REVOKE|ALTER DEFAULT PRIVILEGES|CREATE POLICY) ' "$1" |
        grep -aoE ' (TO|FROM|FOR ROLE) ("[-.@ [:alnum:]_]+"|\w+)' |
        sed -E 's/^ (TO|FROM|FOR ROLE) (.*)/CREATE ROLE \2;/' | sort -u | psql -Xq -d postgres &>/dev/null
}

# Loads a file into a new database, and prints "line: error" for each failure. \restrict disables psql's commands.
load() {
    psql -Xq -d postgres -c 'SET client_min_messages = error' -c 'DROP DATABASE IF EXISTS checked WITH (FORCE)' \
        -c 'CREATE DATABASE checked' >&2 || exit 2
    sed -E 's/^\\((un)?restrict|c|connect) .*//; s/^(CREATE|DROP) DATABASE .*;//' "$1" |
        psql -Xq -d checked -c "\\restrict k$SRANDOM" -f - 2>&1 >/dev/null |
        sed -nE 's/^psql:<stdin>:([0-9]+: (ERROR|FATAL|error: connection))/\1/p'
}

sorted_lines() { grep -avE '^(--|\\(un)?restrict |$)' "$1" | sort; }

# Counts the lines that only one of two dumps has. The order of rows is not defined.
differences() { comm -3 <(sorted_lines "$1") <(sorted_lines "$2") | wc -l; }

files=0 passed=0 identical=0
for file in "$dumps"/*.sql; do
    name=$(basename "$file" .sql)
    out=$results/$name
    create_roles "$file"
    load "$file" >"$out.errors"
    pg_dump -d checked -f "$out.sql" 2>"$out.log" && dumped=yes || dumped=no
    [[ $reference ]] || continue
    awk -F: 'FILENAME == ARGV[1] { known[$1]; next } !($1 in known)' "$reference/$name.errors" "$out.errors" \
        >"$out.rejected" || exit 2
    load "$out.sql" >"$out.restore"
    lines=$(differences "$reference/$name.sql" "$out.sql")
    files=$((files + 1)) identical=$((identical + (lines == 0)))
    if [[ $dumped == yes && ! -s $out.rejected && ! -s $out.restore ]]; then passed=$((passed + 1)); fi
    echo "$name: $(wc -l <"$out.rejected") rejected, dumped: $dumped, $(wc -l <"$out.restore") restore errors," \
        "$lines lines differ"
done
[[ $reference ]] || exit 0
echo "$passed of $files files load, dump and restore; $identical dumps have the same lines as the reference"
((passed == files))
