#!/bin/bash
# Uses the API with curl: a password, a token, a large upload that expects 100 Continue, and a chunked upload.
set -euo pipefail
call() { curl --fail-with-body -sS -u "$API_USER:$API_PASSWORD" "$API_URL/api/v1/$1" "${@:2}"; }
documents() { seq -f '{"n": %.0f, "text": "enough of these lines exceed a megabyte"}' 20000; }

call collections -d '{"name": "notes"}' >/dev/null
call collections/notes/documents/first -X PUT --json '{"n": 0}' >/dev/null
documents | call collections/notes/import --data-binary @- >/dev/null
documents | call collections/notes/import -X POST -T - >/dev/null
[[ $(call collections/notes/export | wc -l) == 40001 ]]
[[ $(call collections/notes/export --http1.0 | wc -l) == 40001 ]]

token=$(psql -XAtc "SELECT aerolith.create_api_token(current_user, 'curl')")
for url in ${API_URLS//,/ }; do
    [[ $(curl -sS --oauth2-bearer "$token" "$url/api/v1/collections/notes/documents/first") == '{"n": 0}' ]]
done
