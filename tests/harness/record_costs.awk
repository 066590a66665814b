# awk -f record_costs.awk <output of summary.awk> tests/costs.txt: prints tests/costs.txt with the times of the
# suites that passed. A new suite is added, and runs in every turn.
function entry(suite, cpu, wall, turns) { return sprintf("%-44s %5d %5d  %s", suite, cpu, wall, turns) }
function round_up(seconds) { return seconds < 1 ? 1 : int(seconds + 0.99) }
FILENAME == ARGV[1] {
    if ($2 == "total") is_past_times = 1
    if (!is_past_times && NF == 3 && $1 ~ /^[0-9.]+$/) { wall[$3] = round_up($1); cpu[$3] = round_up($2) }
    next
}
/^#/ || $1 == "budget" || NF == 0 { print; next }
{
    fflush()
    print ($1 in cpu ? entry($1, cpu[$1], wall[$1], $4) : $0) | "LC_ALL=C sort"
    delete cpu[$1]
}
END {
    fflush()
    for (suite in cpu) print entry(suite, cpu[suite], wall[suite], "all") | "LC_ALL=C sort"
}
