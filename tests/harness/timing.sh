# Sourced by shell tests: the only place where they sleep. See README.md.

# wait_until <command>...: repeats the command until it succeeds. Fails after the hang timeout.
wait_until() {
    local deadline=$((SECONDS + ${AEROLITH_HANG_TIMEOUT:-300}))
    until "$@"; do
        ((SECONDS < deadline)) || { echo "timed out: $*" >&2; return 1; }
        sleep 0.1
    done
}

# await_output <expected> <command>...: repeats the command until it prints <expected>. Prints its last output.
await_output() {
    local last_output
    wait_until output_is "$@"
    echo "$last_output"
}
output_is() { last_output=$("${@:2}"); [[ $last_output == "$1" ]]; }

# no_server_in <directory>: succeeds if no process has its data directory in <directory>.
no_server_in() { ! pgrep -f -- "--data-dir $1" >/dev/null; }
