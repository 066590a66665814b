#!/bin/bash
# tarball.sh <aerolith> <folder>: writes a relocatable archive of that program there, and prints its path.
# The archive has every library of the program except glibc's, which must match the machine's dynamic linker.
set -euo pipefail
program=$(realpath "$1")
out=$(realpath "$2")
cd "$(dirname "$0")"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
name=aerolith-$("$program" version | grep -oE '[0-9]+\.[0-9]+\.[0-9]+' | head -n 1)-linux-$(uname -m)
root=$work/$name
umask 022

legacy_ciphers=/usr/lib/$(uname -m)-linux-gnu/ossl-modules/legacy.so
mapfile -t libraries < <(ldd "$program" | awk '$2 == "=>" { print $3 }' \
    | grep -vFf <(dpkg -L libc6 | grep -o '/[^/]*\.so\..*'))
install -Ds "$program" "$root/libexec/aerolith"
install -Dm644 -t "$root/lib" "${libraries[@]}"
install -Dm644 -t "$root/lib/ossl-modules" "$legacy_ciphers"
install -Dm644 -t "$root/share/proj" /usr/share/proj/*
# Unlike DT_RUNPATH, DT_RPATH also applies to the libraries' own dependencies. Unlike LD_LIBRARY_PATH, it does not reach
# the programs that the server starts.
patchelf --force-rpath --set-rpath '$ORIGIN/../lib' "$root/libexec/aerolith"
install -D launcher.sh "$root/bin/aerolith"
install -Dm644 -t "$root/share" grafana-dashboard.json prometheus-alerts.yml
./notices.sh "$root/share/doc" "${libraries[@]}"

tar -C "$work" --sort=name --owner=0 --group=0 --numeric-owner -c "$name" | gzip -n >"$out/$name.tar.gz"
echo "$out/$name.tar.gz"
