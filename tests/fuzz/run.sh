#!/bin/bash
# run.sh <build folder> <seconds> <name>...: runs each fuzzer for that long, as many at a time as there are cores.
# Corpus, log and failing inputs are kept in <build folder>/runs/<name>, and the next run continues from that corpus.
set -euo pipefail
export build=$1 seconds=$2

fuzz() {
    local program=$build/tests/fuzz/$1_fuzz folder=$build/runs/$1
    mkdir -p "$folder/corpus"
    if UBSAN_OPTIONS=print_stacktrace=1 "$program" -max_total_time="$seconds" -timeout=60 -rss_limit_mb=4096 \
        -artifact_prefix="$folder/" "$folder/corpus" >"$folder/log" 2>&1; then
        echo "ok      $1: $(grep -a '^Done' "$folder/log"), $(grep -ao 'Seed: .*' "$folder/log")"
    else
        grep -av '^#[0-9]' "$folder/log" | tail -n 60
        echo "FAILED  $1: to repeat it, run $program $(sed -n 's/.*Test unit written to //p' "$folder/log")"
        return 1
    fi
}
export -f fuzz
printf '%s\n' "${@:3}" | xargs -P "$(nproc)" -n 1 bash -c 'fuzz "$0"'
