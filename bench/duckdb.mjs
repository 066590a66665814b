// Runs standard input in DuckDB, with two threads, and prints rows as `psql -At` does. Needs @duckdb/node-api below the current folder.
//   node duckdb.mjs DATABASE [runs]     with runs: so many times more, and prints their times as psql's \timing does instead
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

const { DuckDBInstance } = createRequire(`${process.cwd()}/`)('@duckdb/node-api');
const [database, runs] = process.argv.slice(2);
const connection = await (await DuckDBInstance.create(database, { threads: '2' })).connect();
const sql = readFileSync(0, 'utf8');
const rows = (await connection.runAndReadAll(sql)).getRows();
if (!runs) for (const row of rows) console.log(row.map((value) => value ?? '').join('|'));
for (let run = 0; run < (runs ?? 0); run++) {
    const start = performance.now();
    await connection.run(sql);
    console.log(`Time: ${performance.now() - start} ms`);
}
