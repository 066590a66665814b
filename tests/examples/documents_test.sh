#!/bin/bash
# documents_test.sh <source folder>: on the server of libpq's environment, examples/documents against what grep finds in the same
# data; every statement of docs/guides/documents.md; and the JSON Schema Test Suite.
set -uo pipefail
cd "$1" || exit
. tests/examples/check.sh
. tests/examples/pages.sh
readonly example=examples/documents languages=/usr/share/iso-codes/json/iso_639-3.json
export EVENTS=40000
if ! $example/load.sh; then
    echo "0 passed, 1 failed"
    exit 1
fi

check "languages" "$(grep -c '"alpha_3"' $languages)" "SELECT count(*) FROM language"
check "constructed" "$(grep -c '"type": "C"' $languages)" "SELECT count(*) FROM language WHERE doc @> '{\"type\": \"C\"}'"
check "sign languages" "$(grep -ciE '"name": ".*\bSign Language\b' $languages)" \
    "SELECT count(*) FROM language WHERE to_tsvector('simple', doc) @@ 'sign <-> language' AND doc ->> 'name' ~* 'sign language'"
events=$(awk -v n=$EVENTS -f $example/events.awk)
check "paid failures" "$(grep '"plan": "paid"' <<<"$events" | grep -c '"status": 500')" \
    "SELECT count(*) FROM event WHERE doc @> '{\"status\": 500, \"user\": {\"plan\": \"paid\"}}'"
check "a tag" "$(grep -c '"t77"' <<<"$events")" "SELECT count(*) FROM event WHERE doc @? '\$.tags[*] ? (@ == \"t77\")'"
same "the only errors of the queries" 'ERROR:  new row for relation "language" violates check constraint "language_doc_check"
HINT:  $: "scope" is missing
$.alpha_3: "Klingon" does not match "^[a-z]{3}$"' \
    "$(psql -X -q -f $example/queries.sql 2>&1 >/dev/null | sed 's/^psql:[^ ]* //' | grep -v '^DETAIL')"
check "indexes as their tables" t "SELECT aerolith.scrub() > 0"

check_page docs/guides/documents.md

for file in /usr/share/json-schema-test-suite/tests/draft[67]/*.json; do
    # Other documents are refused; and since draft 2019-09 what stands beside $ref counts.
    same "$file" "" "$(psql -X -qAt -v groups="$(<"$file")" 2>&1 <<'SQL'
SELECT g ->> 'description', t ->> 'description'
FROM jsonb_array_elements(:'groups') g, jsonb_array_elements(g -> 'tests') t
WHERE CASE WHEN g @? '$.schema.**."$ref" ? (!(@ starts with "#") && @.type() == "string")' OR g ->> 'description' ~ 'overrides any sibling'
           THEN false ELSE jsonb_matches_schema(g -> 'schema', t -> 'data') <> (t -> 'valid')::bool END
SQL
)"
done
summarise
