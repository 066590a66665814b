#!/bin/bash
# Tests seeds.sh in a temporary repository, with a fake simulator.
set -uo pipefail
command -v git >/dev/null || exit 77
here=$(dirname "$(realpath "$0")")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
unset "${!GIT_@}"
export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1 CALLS=$work/calls
mkdir -p "$work/bin" "$work/repository/tests/sim"
cd "$work/repository" || exit
cp "$here/seeds.sh" tests/sim
grep '^#' "$here/seeds.txt" >tests/sim/seeds.txt

# The fake fails at the seed $FAIL, and runs the command $ACTION at the seed $AT.
cat >"$work/fake" <<'FAKE'
#!/bin/bash
name=${0##*/}
[[ $1 != --* ]] || { name+=" $1"; shift; }
echo "$name $1 $2" >>"$CALLS"
if (($1 <= ${AT:-0} && ${AT:-0} < $1 + $2)); then eval "$ACTION"; fi
if (($1 <= ${FAIL:-0} && ${FAIL:-0} < $1 + $2)); then echo "seed $FAIL: anomaly"; exit 1; fi
FAKE
chmod +x "$work/fake"
for program in $(tests/sim/seeds.sh --programs); do ln -s ../fake "$work/bin/$program"; done

passed=0 failed=0
check() {  # check <name> <expected> <actual>
    if [[ $2 == "$3" ]]; then
        passed=$((passed + 1))
    else
        failed=$((failed + 1))
        printf 'FAILED %s\nexpected: %s\nactual: %s\n' "$@"
    fi
}
commit() { git add -A && git -c user.name=test -c user.email=test@example.org commit -qm test && git rev-parse --short=12 HEAD; }
soak() { : >"$CALLS"; tests/sim/seeds.sh "$work/bin" "$@" >"$work/output" 2>&1; echo $?; } 2>/dev/null
ranges() { sed -n 's/^groups //p' tests/sim/seeds.txt | paste -sd ,; }
replay() { sed -n '$s/.*replay with: .*\///p' "$work/output"; }

git init -q
one=$(commit)
check "the first run" "0 100000 100119 $one" "$(soak 120 groups) $(ranges)"
check "chunks" "100000 50,100050 50,100100 20" "$(cut -d ' ' -f 3- "$CALLS" | paste -sd ,)"
check "the next run extends the range" "0 100000 100129 $one" "$(soak 10 groups) $(ranges)"

two=$(commit)
old="100000 100129 $one"
check "a failure keeps earlier chunks" "1 $old,100130 100179 $two" "$(FAIL=100190 soak 200 groups) $(ranges)"
check "a failure names its seed" "transaction_sim --groups 100190 1" "$(replay)"
check "a later range" "0 $old,100130 100179 $two,200000 200004 $two" "$(soak 5 groups 200000) $(ranges)"
check "the failing seed is not skipped" 1 "$(FAIL=100190 soak 20 groups)"
check "a crash" "1 transaction_sim --groups 100180 20" "$(AT=100185 ACTION='kill -9 $$' soak 20 groups) $(replay)"
AT=100240 ACTION='kill $PPID' soak 200 groups >/dev/null
expected="$old,100130 100229 $two,200000 200004 $two"
check "an interrupted run keeps its progress" "$expected" "$(ranges)"

touch new.cpp
check "an untracked file" "0 $expected" "$(soak 10 groups) $(ranges)"
three=$(commit)
check "an edit during the run" "0 $expected" "$(AT=100230 ACTION='echo >new.cpp' soak 10 groups) $(ranges)"
check "a modified file" "0 $expected" "$(soak 10 groups) $(ranges)"
check "a file restored during the run" "0 $expected" "$(AT=100230 ACTION=': >new.cpp' soak 10 groups) $(ranges)"
check "a clean tree again" "0 $expected,100230 100239 $three" "$(soak 10 groups) $(ranges)"

check "an unknown mode" 2 "$(soak 10 nonsense)"
check "a failing mode does not stop the others" "1 $expected,100230 100240 $three" "$(FAIL=100000 soak 1) $(ranges)"
check "every simulator with fixed seeds has a mode" \
    "$(sed -nE 's/^[a-z]+_suite\([a-z.]+ ([a-z_]+( --[a-z-]+)?) [0-9]+ [0-9]+.*/\1/p' "$here/CMakeLists.txt" | sort -u)" \
    "$(sed -E 's/ [0-9]+ [0-9]+$//' "$CALLS" | sort)"

echo "$passed passed, $failed failed"
[[ $failed -eq 0 ]]
