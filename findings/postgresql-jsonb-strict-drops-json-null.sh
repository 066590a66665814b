#!/bin/bash
# PostgreSQL 18: jsonb_object_agg_strict leaves out members whose value is the JSON value null, though its description speaks of non-NULL
# inputs alone. json_object_agg_strict keeps them. So does JSON_OBJECT ... ABSENT ON NULL: adding RETURNING jsonb loses a member. Arrays
# keep their JSON nulls in both types, and so do objects further in.
# One would think that the two differ in nothing but the type, and that a cast of the json form gives the jsonb one.
# Seen with conda-forge's postgresql 18.6 (needs micromamba), for a member a that is JSON's null and b that is NULL:
#   json_object_agg_strict: { "a" : null }
#   jsonb_object_agg_strict: {}
#   JSON_OBJECT: {"a" : null}
#   JSON_OBJECT as jsonb: {}
#   JSON_ARRAY as jsonb: [null]
#   one level in: {"x": {"a": null}}
set -euo pipefail
folder=$(mktemp -d)
chmod 755 "$folder"
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create -q -y -p "$folder/server" -c conda-forge postgresql=18.6 >/dev/null
bin=$folder/server/bin
as_user=()  # the server refuses to run as root
[ "$(id -u)" = 0 ] && as_user=(setpriv --reuid=65534 --regid=65534 --clear-groups)
mkdir data
[ "$(id -u)" = 0 ] && chown 65534:65534 data
"${as_user[@]}" "$bin/initdb" -D data -U postgres --no-sync --locale=C -E UTF8 --auth=trust >/dev/null
cat >ask.sql <<'SQL'
CREATE TABLE member AS SELECT * FROM (VALUES ('a', json 'null'), ('b', NULL)) m(k, v)
SELECT 'json_object_agg_strict: ' || json_object_agg_strict(k, v)::text AS seen FROM member
SELECT 'jsonb_object_agg_strict: ' || jsonb_object_agg_strict(k, v)::text AS seen FROM member
SELECT 'JSON_OBJECT: ' || JSON_OBJECT('a': json 'null', 'b': NULL ABSENT ON NULL)::text AS seen
SELECT 'JSON_OBJECT as jsonb: ' || JSON_OBJECT('a': json 'null', 'b': NULL ABSENT ON NULL RETURNING jsonb)::text AS seen
SELECT 'JSON_ARRAY as jsonb: ' || JSON_ARRAY(json 'null', NULL ABSENT ON NULL RETURNING jsonb)::text AS seen
SELECT 'one level in: ' || JSON_OBJECT('x': json '{"a": null}' ABSENT ON NULL RETURNING jsonb)::text AS seen
SQL
# Without a client: a server of one session reads statements from its input, one a line.
"${as_user[@]}" "$bin/postgres" --single -D data postgres <ask.sql 2>log | sed -n 's/.*: seen = "\(.*\)"\t(typeid.*/\1/p' | tee seen
diff - seen <<'SEEN'
json_object_agg_strict: { "a" : null }
jsonb_object_agg_strict: {}
JSON_OBJECT: {"a" : null}
JSON_OBJECT as jsonb: {}
JSON_ARRAY as jsonb: [null]
one level in: {"x": {"a": null}}
SEEN
