# awk -f record_costs.awk <output of summary.awk> tests/costs.txt: prints tests/costs.txt with the times of the
# suites that passed. A new suite is added, and runs in every turn.
function entry(suite, cpu, wall, turns) { return sprintf("%-44s %5d %5d  %s", suite, cpu, wall, turns) }
FILENAME == ARGV[1] {
    if (NF == 3 && $1 ~ /^[0-9.]+$/ && $2 ~ /^[0-9.]+$/) { wall[$3] = int($1 + 0.99); cpu[$3] = int($2 + 0.99) }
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
