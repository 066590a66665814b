#!/bin/bash
# `run.sh [name]...` checks each MODEL.pml with the lines of MODEL.checks, on one core and with at most 2 GB, and fails
# if a result is not the expected one. A name selects a check or a model. The long-... checks run only when named.
set -uo pipefail
readonly here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
readonly seconds_each=${MODEL_SECONDS:-240}
work=$(mktemp -d /tmp/aerolith-model.XXXXXX)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit

# check <model> <flags>: leaves `found` (the property that fails, or none), `states` and `depth`.
check() {
    local defines=() flag
    for flag in $2; do defines+=("-D$flag"); done
    found="no result" states="" depth=""
    cp "$here/$1.pml" .
    spin -a "${defines[@]}" "$1.pml" >spin.log 2>&1 && gcc -O1 -w -DSAFETY -DMEMLIM=2000 -o pan pan.c 2>gcc.log \
        || { cat spin.log gcc.log; return; }
    # -E: a member with nothing left to do has not failed.
    nice -n 5 timeout "$seconds_each" ./pan -E -n -m10000 >pan.log 2>&1
    states=$(awk '/states, stored/ { printf "%d", $1 }' pan.log)
    depth=$(sed -nE 's/.*depth reached ([0-9]+),.*/\1/p' pan.log)
    if grep -q 'assertion violated' pan.log; then
        found=$(sed -nE 's/.*assertion violated \(?([a-z_]+).*/\1/p' pan.log | head -n 1)
        depth=$(sed -nE 's/.*assertion violated.*at depth ([0-9]+).*/\1/p' pan.log | head -n 1)
    elif grep -q 'errors: 0' pan.log \
        && ! grep -qE 'not completed|max search depth too small|out of memory' pan.log; then
        found=none
    fi
}

passed=0 failed=0
printf '%-22s %-31s %12s %6s %4s   %s\n' check "property that fails" states depth s ""
while IFS='|' read -r model name expected flags; do
    name=${name// /} expected=${expected// /}
    [[ -z $name || $name == \#* ]] && continue
    if [[ " $* " != *" $name "* ]]; then
        [[ $name == long-* || ($# -gt 0 && " $* " != *" $model "*) ]] && continue
    fi
    began=$SECONDS
    check "$model" "$flags"
    verdict=ok
    [[ $found == "$expected" ]] && passed=$((passed + 1)) \
        || { failed=$((failed + 1)); verdict="WRONG, must be: $expected"; }
    printf '%-22s %-31s %12s %6s %4s   %s\n' "$name" "$found" "$states" "$depth" $((SECONDS - began)) "$verdict"
done < <(for checks in "$here"/*.checks; do sed "s/^/$(basename "$checks" .checks)|/" "$checks"; done)
echo "$passed passed, $failed failed"
[[ $failed -eq 0 && $passed -gt 0 ]]
