// Generates types from the OpenAPI document, checks openapi_client.mts against them, and runs it.
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import openapiTS, { astToString } from 'openapi-typescript';

const { API_URL, API_USER, API_PASSWORD } = process.env;
const run = (program, ...options) => execFileSync(program, options, { cwd: import.meta.dirname, stdio: 'inherit' });
const headers = { Authorization: `Basic ${btoa(`${API_USER}:${API_PASSWORD}`)}` };

run('psql', '-Xqc', `
  CREATE TYPE ripeness AS ENUM ('green', 'ripe');
  CREATE TABLE fruit (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, name text NOT NULL, state ripeness, "order" int);
  CREATE TABLE "odd {name}/é" ("a.b" jsonb);
  CREATE FUNCTION twice(n int) RETURNS int IMMUTABLE RETURN n * 2`);
const document = await (await fetch(`${API_URL}/api/v1/openapi.json`, { headers })).json();
writeFileSync(new URL('openapi_types.d.mts', import.meta.url), astToString(await openapiTS(document)));
run('node_modules/.bin/tsc', '--strict', '--skipLibCheck', '--module', 'nodenext', '--outDir', 'generated',
  'openapi_client.mts');
await (await import('./generated/openapi_client.mjs')).exercise(API_URL, headers);
run('psql', '-Xqc', 'DROP TABLE fruit, "odd {name}/é"; DROP TYPE ripeness; DROP FUNCTION twice');
