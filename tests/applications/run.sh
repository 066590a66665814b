#!/bin/bash
# run.sh <build folder> [application ...]: each on a new node, and on a new cluster of three.
# SERVERS="postgres" checks the scripts themselves.
set -euo pipefail
here=$(dirname "$(realpath "$0")")
build=$(realpath "$1")
shift
names=("$@")
[[ $# -gt 0 ]] || mapfile -t names < <(ls "$here" | sed -nE '/^(run|support)\./d; s/\.(js|sh)$//p')

# Scripts find npm's packages beside them, so they run as copies.
mkdir -p "$build/applications"
cd "$build/applications"
cp "$here"/*.{js,json,sh} .

install_from_npm() {
    cmp -s package-lock.json node_modules/installed && return
    if ! command -v npm >/dev/null || [[ $(node -p 'parseInt(process.versions.node)') -lt 20 ]]; then
        echo "$1 takes Node.js 20 or newer, with npm; Debian 12 has 18. See nodejs.org, or conda-forge's nodejs." >&2
        exit 1
    fi
    npm ci --ignore-scripts --legacy-peer-deps --no-audit --no-fund --loglevel=error
    cp package-lock.json node_modules/installed
}

passed=0 failed=0
for name in "${names[@]}"; do
    command=(bash "$PWD/$name.sh")
    if [[ -f $name.js ]]; then
        install_from_npm "$name"
        command=(node "$name.js")
    fi
    for server in ${SERVERS:-aerolith cluster}; do
        began=$SECONDS
        if "$build/tests/harness/with_server" --server "$server" --binary "$build/aerolith" -- \
            timeout 600 "${command[@]}" >"$name.$server.log" 2>&1 </dev/null; then
            passed=$((passed + 1))
            echo "$name on $server: works ($((SECONDS - began)) s)"
        else
            failed=$((failed + 1))
            tail -n 20 "$name.$server.log"
            echo "$name on $server: FAILED, see $PWD/$name.$server.log"
        fi
    done
done
echo "$passed passed, $failed failed"
[[ $failed -eq 0 ]]
