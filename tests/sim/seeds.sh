#!/bin/bash
# seeds.sh <folder of the simulators> <count> [mode [first seed]]: runs <count> new seeds in one mode or in every mode,
# and records the ranges that pass in seeds.txt. The simulators must have been built from the current sources.
# seeds.sh --programs: prints the names of the simulators.
set -euo pipefail
here=$(dirname "$(realpath "$0")")
readonly here record=$here/seeds.txt
# Above the fixed seeds of CMakeLists.txt.
readonly first_new_seed=100000

# The name of each mode, the number of seeds between two updates of seeds.txt, and the command.
# With over 60 seeds, `liar` may check that every lie has had its consequence, which is reliable only for a whole chunk.
readonly modes='standalone 2000 sim
raft 2000 raft_sim
replica 500 replica_sim
digests 400 digests_sim
lies 500 lies_sim
documents 25 documents_sim
transactions 100 transaction_sim
ssi 100 transaction_sim --ssi
liar 1000 transaction_sim --liar
groups 50 transaction_sim --groups
operator 50 transaction_sim --operator
group-ssi 50 transaction_sim --group-ssi
group-liar 50 transaction_sim --group-liar'

die() { echo "seeds.sh: $*" >&2; exit 2; }

# Prints the current commit, or nothing if any file other than seeds.txt differs from that commit.
clean_commit() {
    local changes
    changes=$(git -C "$here" status --porcelain --untracked-files=normal -- :/ ':!seeds.txt*' 2>/dev/null) || return 0
    [[ -n $changes ]] || git -C "$here" rev-parse --short=12 HEAD
}

# next_seed <mode>: prints the lowest new seed that has not passed, so a gap between two ranges is never skipped.
next_seed() {
    sort -k2,2n "$record" | awk -v mode="$1" -v seed=$first_new_seed '
        $1 == mode && $2 <= seed && $3 >= seed { seed = $3 + 1 }
        END { printf "%.0f\n", seed }'
}

# record_pass <mode> <first seed> <last seed>: extends the preceding range of the same commit, or adds a line.
record_pass() {
    [[ -n $commit && $(clean_commit) == "$commit" ]] || commit=
    if [[ -z $commit ]]; then
        echo "$1: seeds $2 to $3 passed; not recorded, because the sources are not those of one commit (see git status)"
        return
    fi
    {
        flock 9
        awk -v mode="$1" -v first="$2" -v last="$3" -v commit="$commit" '
            $1 == mode && $3 + 1 == first && $4 == commit "" { $3 = last; extended = 1 }
            { print }
            END { if (!extended) print mode, first, last, commit }' "$record" >"$record.new"
        mv "$record.new" "$record"
    } 9<"$here"
    echo "$1: seeds $2 to $3 passed on $commit"
}

# run_mode <mode> <chunk> <program> [option]: stops at the first chunk that fails, and adds the mode to `failed`.
run_mode() {
    local mode=$1 chunk=$2 command=("$folder/$3" "${@:4}") seed end size failing
    seed=${first:-$(next_seed "$mode")}
    for ((end = seed + count; seed < end; seed += size)); do
        size=$((end - seed < chunk ? end - seed : chunk))
        [[ $mode != liar || $size -le 60 ]] || size=$chunk
        # The last argument runs one seed of each chunk twice, to check that the run is deterministic.
        if "${command[@]}" "$seed" "$size" 1 2>&1 | tee "$output"; then
            record_pass "$mode" "$seed" $((seed + size - 1))
            continue
        fi
        # After a crash, the output names no seed.
        failing=$(sed -nE 's/^seed ([0-9]+)\b.*/\1 1/p' "$output" | sort -n | sed -n 1p)
        failed+=("$mode FAILED; replay with: ${command[*]} ${failing:-$seed $size}")
        echo "${failed[-1]}"
        return
    done
}

if [[ ${1:-} == --programs ]]; then
    cut -d ' ' -f 3 <<<"$modes" | sort -u
    exit
fi
folder=${1:-} count=${2:-} first=${4:-} failed=()
[[ $count =~ ^[1-9][0-9]*$ ]] || die "the number of seeds must be a positive integer, not \"$count\""
[[ $first =~ ^([1-9][0-9]*)?$ ]] || die "the first seed must be a positive integer, not \"$first\""
mapfile -t selected < <(awk -v mode="${3:-}" 'mode == "" || $1 == mode' <<<"$modes")
[[ ${#selected[@]} -gt 0 ]] || die "there is no mode $3; the modes are $(cut -d ' ' -f 1 <<<"$modes" | xargs)"

commit=$(clean_commit)
output=$(mktemp)
trap 'rm -f "$output"' EXIT
for line in "${selected[@]}"; do
    read -ra words <<<"$line"
    run_mode "${words[@]}"
done
[[ ${#failed[@]} -eq 0 ]] || { printf '%s\n' "" "${failed[@]}"; exit 1; }
