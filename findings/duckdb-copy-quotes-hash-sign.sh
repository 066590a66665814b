#!/usr/bin/env bash
# DuckDB's COPY TO puts a value in quotes when it has a # anywhere, though that is neither delimiter, quote nor line end, and no
# comment character is set. PostgreSQL's text format reads such quotes as part of the value. QUOTE '' leaves them away.
# Seen with @duckdb/node-api 2.0.0-r.1, with a tab between the fields:   a b   "Brand#12"   a%b
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
npm install --silent --prefix . @duckdb/node-api@2.0.0-r.1
node - <<'TEXT'
const { DuckDBInstance } = require('@duckdb/node-api');
(async () => {
    const connection = await (await DuckDBInstance.create()).connect();
    const row = "(SELECT 'a b', 'Brand#12', 'a%b')";
    await connection.run(`COPY ${row} TO 'default.tsv' (DELIMITER '\t', HEADER false)`);
    await connection.run(`COPY ${row} TO 'bare.tsv' (DELIMITER '\t', HEADER false, QUOTE '')`);
})();
TEXT
cat default.tsv bare.tsv
[ "$(cat default.tsv)" = $'a b\t"Brand#12"\ta%b' ] && [ "$(cat bare.tsv)" = $'a b\tBrand#12\ta%b' ]
