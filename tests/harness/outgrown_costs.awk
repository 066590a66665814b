# awk -f outgrown_costs.awk tests/costs.txt <output of summary.awk>: names the suites that took much more CPU time than
# tests/costs.txt records. Each suite is compared with the rest of the run, so the speed of the machine does not matter.
FILENAME == ARGV[1] { if (/^[a-z]/ && NF == 4) recorded[$1] = $2; next }
$2 == "total" { exit }
NF == 3 && $3 in recorded { measured[$3] = $2; all_measured += $2; all_recorded += recorded[$3] }
END {
    for (suite in measured) {
        others = all_recorded - recorded[suite]
        expected = recorded[suite] * (others >= 100 ? (all_measured - measured[suite]) / others : 1)
        if (measured[suite] > 1.5 * expected + 10)
            printf "%s took %d CPU seconds instead of about %d. If it has grown, run ./dev test --record -R '^%s$'\n",
                suite, measured[suite], expected, suite
    }
}
