#!/bin/bash
# isolate.sh <command>...: runs one suite with its own port range and temporary directory, and prints its wall and CPU time.
# The suite fails if a sanitizer reported an error in any of its processes, even in a node that the test then killed.
set -u
tests=$(dirname "$(dirname "$(realpath "$0")")")

# Twenty ranges of 200 ports (harness/ports.h), below the ephemeral ports. `aerolith demo` serves HTTP 4,000 ports higher.
# The lock is inherited, so a range stays reserved until the suite's last process has exited.
reserve_ports() {
    local first
    for first in {20000..23800..200}; do
        mkdir -p "/tmp/aerolith-test-ports-$first" && exec 9<"/tmp/aerolith-test-ports-$first" && flock -n 9 \
            && export AEROLITH_TEST_PORT=$first && return
    done
    flock 9 && export AEROLITH_TEST_PORT=$first
}
reserve_ports || exit

TMPDIR=$(mktemp -d "${AEROLITH_TEST_TMPFS:-${TMPDIR:-/tmp}}/suite-XXXXXX") || exit
export TMPDIR
chmod 1777 "$TMPDIR"  # PostgreSQL runs as another user.

export AEROLITH_DEBUG_ASSERTS=${AEROLITH_DEBUG_ASSERTS:-1}
# Many suites count commits and messages, or stop a node that has open transactions.
export AEROLITH_QUIET_DEFAULTS=${AEROLITH_QUIET_DEFAULTS:-1}

# Like the PostgreSQL servers that they are compared with, test servers have no password. tests/demo tests the default.
export AEROLITH_NO_PASSWORD=1
unset AEROLITH_PASSWORD AEROLITH_DATA_DIR

common=log_path=$TMPDIR/sanitizer:allocator_may_return_null=1
export ASAN_OPTIONS=$common:handle_abort=1:malloc_context_size=10:${ASAN_OPTIONS:-}
export UBSAN_OPTIONS=$common:print_stacktrace=1:${UBSAN_OPTIONS:-}
export TSAN_OPTIONS=$common:handle_abort=1:suppressions=$tests/tsan.supp:${TSAN_OPTIONS:-}

# `./dev package` and `./dev sanitize` test another server binary than the one that the suites name.
command=()
for word; do
    [[ $word == */aerolith && ! -d $word ]] && word=${AEROLITH_TEST_BINARY:-$word}
    command+=("$word")
done
if [[ -n ${AEROLITH_TEST_BINARY:-} && " ${command[*]} " != *" $AEROLITH_TEST_BINARY "* ]]; then
    echo "This suite starts no server, so it cannot test $AEROLITH_TEST_BINARY."
    command=(sh -c 'exit 77')
fi

TIMEFORMAT=$'\nsuite time: %1R wall %1U user %1S system'
time "${command[@]}"
status=$?

for report in "$TMPDIR"/sanitizer.*; do
    grep -qsE 'ERROR|FATAL|SUMMARY|CHECK failed|runtime error|WARNING: ThreadSanitizer' "$report" || continue
    cat "$report"
    status=1
done
[[ $status -ne 77 ]] || echo "suite skipped"
[[ $status -ne 0 && -n ${AEROLITH_KEEP:-} ]] || rm -rf "$TMPDIR"
exit $status
