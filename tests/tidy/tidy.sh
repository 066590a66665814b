#!/bin/bash
# The rules of the house that a machine can check: `tidy.sh <source folder> <configured build folder>`. Prints each
# breach as file:line: what, then "N passed, M failed" (rules).
set -uo pipefail
build=$(realpath -e "${2:?usage: tidy.sh <source folder> <configured build folder>}") && cd "$1" || exit
readonly here=tests/tidy
passed=0 failed=0

files() {  # files <extension>...: what git would keep; everything below the usual folders without git
    local extension
    for extension in "$@"; do
        git ls-files -co --exclude-standard -- "*.$extension" 2>/dev/null \
            || find src tests grammar examples bench cmake docs -name "*.$extension"
    done | while read -r file; do [[ -f $file ]] && echo "$file"; done
}

rule() {  # rule <name> <breaches>
    if [[ -z $2 ]]; then
        passed=$((passed + 1))
    else
        failed=$((failed + 1))
        printf '%s:\n%s\n' "$1" "$2"
    fi
}

mapfile -t code < <(files h cpp)
mapfile -t text < <(files h cpp g4 def cmake txt md sh sql)

rule "A layer includes only layers below it ($here/layers.txt)" "$(awk '
    FILENAME ~ /layers.txt$/ {
        if (/^#/ || NF == 0) next
        for (i = 2; i <= NF; i++) {
            if (!($i in known)) print FILENAME ":" FNR ": " $1 " names " $i ", which is not below it"
            allowed[$1, $i] = 1
        }
        known[$1] = 1
        next
    }
    match($0, /^#include "[a-z_]+\//) {
        split(FILENAME, path, "/")
        target = substr($0, 11, RLENGTH - 11)
        if (target in known && path[2] != target && !((path[2], target) in allowed)) {
            print FILENAME ":" FNR ": " path[2] " may not include " target
        }
    }' "$here/layers.txt" $(printf '%s\n' "${code[@]}" | grep '^src/'))"

mapfile -t sources < <(printf '%s\n' "${code[@]}" | grep '^src/')

# differences <list> <awk program>: the lines that the program prints and the list lacks, and the other way round
differences() {
    diff <(grep -v '^#' "$here/$1" | sort) <(awk -f "$here/$2" "${sources[@]}" | sort) \
        | sed -nE "s|^> (.*)|new: \1|p; s|^< (.*)|$here/$1: remove or lower: \1|p"
}

rule "No two subfolders of a layer include each other ($here/cycles.txt)" "$(differences cycles.txt cycles.awk)"

rule "A class has at most 50 methods ($here/large_classes.txt)" "$(differences large_classes.txt methods.awk)"

rule "Every feature is in src/features/list.def, and includes no other feature" "$(awk -F '[()/"]' '
    FILENAME ~ /list.def$/ { if ($1 == "AEROLITH_FEATURE") place[$2] = FNR; next }
    FNR == 1 {
        own = split(FILENAME, path, "/") > 3 && path[2] == "features" ? path[3] : ""
        if (own && own != "support" && !(own in place)) print FILENAME ": " own " is not in the list"
    }
    /^#include "features\/[a-z_]+\// && !(own && ($3 == own || $3 == "support")) {
        print FILENAME ":" FNR ": may not include features/" $3
    }' src/features/list.def "${sources[@]}")"

rule "Every folder of src/ has a README.md and a layer" "$(for folder in src/*/; do
    name=$(basename "$folder")
    [[ -f $folder/README.md ]] || echo "$folder: no README.md"
    grep -qE "^$name( |$)" "$here/layers.txt" || echo "$folder: not in $here/layers.txt"
done)"

rule "Files have at most 600 lines ($here/long_files.txt)" "$(awk '
    FILENAME ~ /long_files.txt$/ { if (!/^#/) excused[$1] = NF > 1; next }
    FNR == 601 && !excused[FILENAME] { print FILENAME ":601: longer than 600 lines" }
    ' "$here/long_files.txt" "${code[@]}" $(files g4 sh) dev)"

rule "No TRY in the arguments of new: its return would not free the memory" \
    "$(grep -nE '\bnew [A-Za-z:<>]+[({].*TRY\(' "${code[@]}" | cut -c1-120)"

rule "No tabs" "$(grep -nP '\t' "${text[@]}" dev | cut -c1-120)"

rule "No trailing white space" "$(grep -nE '[[:space:]]+$' "${text[@]}" dev | cut -c1-120)"

rule "No paths of somebody's machine" "$(grep -nE '(^|[^A-Za-z0-9_./-])/(home|work|root|Users)/' "${text[@]}" dev \
    | grep -v "^$here/tidy.sh:")"

rule "No std::cout, std::endl or using namespace std in the product" "$(printf '%s\n' "${code[@]}" \
    | grep -E '^src/' | grep -v '_test\.cpp$' \
    | xargs grep -nE 'std::(cout|endl)|using namespace std;')"

rule "No loop goes over what a temporary pointer holds: it is gone by then" "$(printf '%s\n' "${code[@]}" \
    | xargs grep -nE 'for \(.* : \*[^ ]*\(\)\)')"

rule "Nothing in the product waits by the time of day, which may be set" "$(printf '%s\n' "${code[@]}" \
    | grep -E '^src/' | xargs grep -nE 'std::chrono::system_clock')"

rule "Names are quoted by functions/text/quote.cpp alone: it knows the keywords" "$(printf '%s\n' "${code[@]}" \
    | grep -E '^src/' | grep -v 'functions/text/quote\.cpp$' \
    | xargs grep -nE "if \(c == '\"'\) [a-z_]+ \+= (c|'\"')")"

rule "No two classes have one name: the linker would keep the inline functions of one for both" "$(awk '
    FNR == 1 { space = ""; unnamed = 0 }
    /^namespace \{/ { unnamed = 1 }
    /^\}  \/\/ namespace$/ { unnamed = 0 }
    /^namespace [a-z]/ { space = $2 }
    !unnamed && /^(class|struct) [A-Z][A-Za-z0-9]*( final)?( :.*| \{.*)?$/ {
        if ((space, $2) in first) print FILENAME ":" FNR ": " $2 " is in " first[space, $2] ", too"
        first[space, $2] = FILENAME
    }' $(printf '%s\n' "${code[@]}" | grep '^src/'))"

rule "What a thread has of its own is in a function that is not inlined: a fiber may change its thread, and the address would be kept" "$(awk '
    /^[A-Za-z[]/ { is_apart = /gnu::noinline/ }
    /thread_local/ && !is_apart { print FILENAME ":" FNR ": " $0 }
    ' $(printf '%s\n' "${code[@]}" | grep '^src/' | grep -vE '^src/(common|runtime|storage)/'))"

rule "Tests wait for events and do not sleep (tests/harness/README.md)" "$(
    printf '%s\n' "${code[@]}" | grep -E '^tests/|_test\.(cpp|h)$|/test_[a-z_]+\.h$' \
        | grep -vx 'src/common/timing_for_test.h' \
        | xargs grep -nE '\b(sleep_for|sleep_until|usleep|nanosleep)\(|(^ *|::|[;)] )sleep\('
    files sh | grep '^tests/' | grep -vx 'tests/harness/timing.sh' | xargs grep -nE '\bsleep +[0-9.$"]')"

rule "Headers begin with #pragma once" "$(printf '%s\n' "${code[@]}" | grep '\.h$' \
    | xargs grep -L '^#pragma once')"

rule "Files have at most 500 kB" "$({ git ls-files -zco --exclude-standard 2>/dev/null \
    || find . \( -path ./build -o -path './data*' -o -name .git -o -name node_modules \) -prune -o -type f -print0; } \
    | xargs -0 stat -c '%s %n' 2>/dev/null | awk '$1 > 500000 { print substr($0, length($1) + 2) ": " $1 " bytes" }')"

rule "THIRD_PARTY.md lists every package that building or running needs" "$(grep -nE '^(build|run) ' packages.txt \
    | while read -r place package _; do
        grep -qF "\`$package\`" THIRD_PARTY.md || echo "packages.txt:${place%:*}: $package is not in THIRD_PARTY.md"
    done)"

rule "Every suite has a measured cost, and every turn fits the budget (tests/costs.txt)" \
    "$(awk -f "$here/budget.awk" "$build/suites.txt" tests/costs.txt 2>&1)"

rule "A unity batch has at most 10,000 lines: add a prefix to SPLIT_AT" "$(cat "$build"/src/*/translation_units.txt \
    | grep /batches/ | while read -r batch; do
        lines=$(sed -E 's|#include "(.*)"|src/\1|' "$batch" | xargs cat | wc -l)
        [[ $lines -le 10000 ]] || echo "$batch: $lines lines"
    done 2>&1)"

echo "$passed passed, $failed failed"
[[ $failed -eq 0 ]]
