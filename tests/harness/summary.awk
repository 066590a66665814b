# Reads CTest's LastTest.log. Prints the wall and CPU time of each suite, and the sum of their "N passed, M failed" lines.
# A suite without such a line counts as one test. Exits with 1 if a test failed.
BEGIN { printf "%8s %8s  %s\n", "wall s", "CPU s", "suite"; fflush(); sorted = "sort -k2,2n" }
/^[0-9]+\/[0-9]+ Test: / { name = $3; suite_passed = suite_failed = cpu = is_skipped = 0 }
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
}
END {
    close(sorted)
    printf "%8s %8.1f  total\n", "", total_cpu
    printf "%d passed, %d failed%s\n", passed, failed, skipped ? ", " skipped " skipped" : ""
    exit failed > 0
}
