#!/bin/bash
# advice.sh <binary>: how close the index advisor brings TPC-C and two applications to their CPU time with the indexes
# of their authors.
set -euo pipefail
binary=$(realpath "$1")
here=$(dirname "$(realpath "$0")")
work=$(mktemp -d)
source "$here/servers.sh"
for name in tpcc shop services; do
    sql ours -c "CREATE DATABASE $name" -c "\\c $name" -f - < "$here/everyday/$name.sql"
done
python3 -B "$here/everyday/advice.py" "$our_pid" "host=${host[ours]} port=${port[ours]}"
