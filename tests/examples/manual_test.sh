#!/bin/bash
# manual_test.sh <source folder> <node|cluster>: runs the examples of every page that contains the line
# <!-- examples: node --> or <!-- examples: cluster -->, each in a new database on the server of libpq's environment.
set -uo pipefail
cd "$1" || exit
. tests/examples/check.sh
. tests/examples/pages.sh

mapfile -t pages < <(grep -rlxF --include='*.md' "<!-- examples: $2 -->" README.md docs | sort)
same "at least one page has examples" 1 $((${#pages[@]} > 0))
for i in "${!pages[@]}"; do
    check "a database for ${pages[i]}" "" "CREATE DATABASE page_$i"
    PGDATABASE=page_$i check_page "${pages[i]}"
done
summarise
