# Sourced after check.sh: runs the SQL examples of a Markdown page. CONTRIBUTING.md describes the conventions.

# fenced <language> <page>: prints the contents of the page's code blocks in that language.
fenced() { awk -v language="$1" '/^ *```/ { inside = $1 == "```" language; next } inside' "$2"; }

# script_of <page>: prints the ```sql blocks as a psql script that shows results only where an ```output block follows.
script_of() {
    awk 'function flush(target) { if (sql != "") printf "\\o %s\n%s", target, sql; sql = "" }
         /^ *```/ { inside = $1 == "```sql"; if (inside) flush("/dev/null"); if ($1 == "```output") flush(""); next }
         inside { sql = sql $0 "\n" }
         END { flush("/dev/null") }' "$1"
}

trimmed() { sed -E 's/^ +//; s/ +$//; /^$/d'; }

# check_page <page>: runs the examples in one session, and compares their messages and results with the page.
check_page() {
    local scratch results
    scratch=$(mktemp -d)
    results=$(script_of "$1" | sed "s|file:///tmp/|file://$scratch/|g" | psql -X -q 2>"$scratch/messages" | trimmed)
    same "$1: messages" "$(fenced sql "$1" | sed -n 's/^ *--> //p')" "$(grep -v '^DETAIL' "$scratch/messages")"
    same "$1: results" "$(fenced output "$1" | trimmed)" "$results"
    rm -rf "$scratch"
}
