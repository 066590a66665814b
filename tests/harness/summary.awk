# Reads CTest's LastTest.log. Prints the wall and CPU time of each suite, and the sum of their "N passed, M failed" lines.
# A suite without such a line counts as one test. Ends with the last lines of each failed suite, which a truncated log
# would otherwise lose. Exits with 1 if a test failed.
BEGIN { printf "%8s %8s  %s\n", "wall s", "CPU s", "suite"; fflush(); sorted = "sort -k2,2n" }
/^[0-9]+\/[0-9]+ Test: / { name = $3; suite_passed = suite_failed = cpu = is_skipped = kept = 0 }
/^<end of output>$/ { in_output = 0 }
in_output && !/^(ok |slow |-*$)/ { output[++kept] = substr($0, 1, 300) }
/^Output:$/ { in_output = 1 }
/^[0-9]+ passed, [0-9]+ failed/ { suite_passed += $1; suite_failed += $3 }
/^\[doctest\] test cases:/ { suite_passed += $6; suite_failed += $9 }
/^suite time: / { cpu = $5 + $7 }
/^suite skipped$/ { is_skipped = 1 }
/^Test time = / { wall = $4 }
/^Test (Passed|Failed|Pass Reason|Fail Reason)[.:]$/ {
    outcome = is_skipped ? " (skipped)" : /Fail/ ? " (FAILED)" : ""
    if (is_skipped) skipped++
    else if (/Fail/) { passed += suite_passed; failed += suite_failed ? suite_failed : 1 }
    else passed += suite_passed ? suite_passed : 1
    printf "%8.1f %8.1f  %s%s\n", wall, cpu, name, outcome | sorted
    total_cpu += cpu
    if (outcome != " (FAILED)") next
    failures = failures "== " name " failed\n"
    for (i = kept > 40 ? kept - 39 : 1; i <= kept; i++) failures = failures output[i] "\n"
}
END {
    close(sorted)
    printf "%8s %8.1f  total\n%s", "", total_cpu, failures
    printf "%d passed, %d failed%s\n", passed, failed, skipped ? ", " skipped " skipped" : ""
    exit failed > 0
}
