# Sourced by the tests of the examples: counts their checks.
passed=0 failed=0

ask() { psql -X -q -A -t -c "$1" 2>&1; }

same() {  # same <what> <expected> <got>
    if [[ $3 == "$2" ]]; then
        passed=$((passed + 1))
    else
        failed=$((failed + 1))
        printf '%s\n    expected %s\n    got      %s\n' "$1" "$2" "$3"
    fi
}

check() {  # check <what> <expected> <query>
    same "$1" "$2" "$(ask "$3")"
}

summarise() {
    echo "$passed passed, $failed failed"
    [[ $failed -eq 0 ]]
}
