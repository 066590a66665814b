# awk -f budget.awk <suites.txt of the build> tests/costs.txt: prints each breach of the test budget.
FILENAME == ARGV[1] { is_suite[$1] = 1; next }
/^#/ || NF == 0 { next }
/^budget [1-9][0-9]*$/ { budget = $2 + 0; next }
{
    place = FILENAME ":" FNR ": " $1
    if (!($1 in is_suite)) print place " is not a suite: delete its entry"
    if ($1 in has_entry) print place " has two entries"
    has_entry[$1] = 1
    split($4 == "all" ? "0/1" : $4, turns, "/")
    # cmake/AerolithTest.cmake would run a suite in every turn if it could not read its entry.
    if ($0 !~ /^[a-z][^ \t]* +[1-9][0-9]* +[1-9][0-9]* +(all|[0-9]+\/(2|3|4|6|12))$/ || turns[1] + 0 >= turns[2] + 0) {
        print place " needs CPU seconds, wall seconds, and turns: all, or k/n with k < n and n a divisor of 12;" \
            " separate them with spaces, and leave none at the ends of the line"
        next
    }
    for (turn = turns[1] + 0; turn < 12; turn += turns[2]) total[turn] += $2
}
END {
    if (!budget) { print FILENAME ": the line \"budget <CPU seconds>\" is missing or malformed"; exit }
    for (suite in is_suite)
        if (!(suite in has_entry)) print FILENAME ": " suite " has no entry: run ./dev test --record -R '^" suite "$'"
    for (turn = 0; turn < 12; turn++)
        if (total[turn] > budget)
            print FILENAME ": turn " turn " takes " total[turn] " CPU seconds, and the budget is " budget \
                ": make suites cheaper, or rotate long variants"
}
