#!/bin/bash
# extract.sh <PostgreSQL's bin folder> <output folder> <version of AerolithDB>
# Runs the SQL files of this folder in a temporary database and stores the files that they emit. Unchanged files keep
# their timestamps. Single-user mode opens no socket.
set -euo pipefail
binaries=$(realpath "$1") out=$(realpath -m "$2") here=$(dirname "$(realpath "$0")")
version=$3
umask 022

run=(env -i "PATH=$PATH" LC_ALL=C TZ=UTC)
if ((EUID == 0)); then  # PostgreSQL does not run as root, and root's TMPDIR may be closed to other users.
    run+=(setpriv --reuid=nobody --regid=nogroup --clear-groups)
    TMPDIR=/tmp
fi
work=$("${run[@]}" mktemp -d -p "${TMPDIR:-/tmp}" aerolith-facts.XXXXXX)
trap 'rm -rf "$work"' EXIT
cd "$work"

"${run[@]}" "$binaries/initdb" -D data -U postgres -A reject -E UTF8 --no-locale --no-sync > /dev/null
cat "$here"/{emit,catalogs,access,views,conformance}.sql |
    "${run[@]}" "$binaries/postgres" --single -j -F -D data -c exit_on_error=on -c jit=off -c log_checkpoints=off \
        -c "aerolith.version=$version" postgres > /dev/null

mkdir -p "$out"
for file in data/*.{def,h}; do
    cmp -s "$file" "$out/${file#data/}" || cat "$file" > "$out/${file#data/}"
done
