// What stands behind Supabase's table editor: changes by DDL, and all that the catalog says.
import assert from "node:assert/strict";
import { PostgresMeta } from "./node_modules/@supabase/postgres-meta/dist/lib/index.js";
import { url } from "./support.js";

const meta = new PostgresMeta({ connectionString: url, max: 1 });
async function answer(asked) {
  const { data, error } = await asked;
  assert.equal(error, null);
  return data;
}

const table = await answer(meta.tables.create({ name: "note", comment: "Notes" }));
await answer(meta.columns.create({ table_id: table.id, name: "id", type: "int8", is_identity: true, is_primary_key: true }));
const column = await answer(meta.columns.create({ table_id: table.id, name: "text", type: "text" }));
await answer(meta.columns.update(column.id, { name: "body", is_nullable: false, check: "text <> ''" }));
await answer(meta.tables.update(table.id, { rls_enabled: true }));
await answer(meta.policies.create({ name: "all", table: "note", definition: "true" }));
await answer(meta.functions.create({ name: "touch", return_type: "trigger", language: "plpgsql", definition: "BEGIN RETURN new; END" }));
await answer(meta.triggers.create({ name: "touch", table: "note", function_name: "touch", activation: "BEFORE", events: ["UPDATE"] }));

const lists = `columns columnPrivileges config extensions foreignTables functions indexes materializedViews policies
  publications relationships roles schemas tablePrivileges tables triggers types views`;
for (const list of lists.split(/\s+/)) await answer(meta[list].list({}));
const listed = (await answer(meta.tables.list({ includedSchemas: ["public"] })))[0];
assert.deepEqual([listed.comment, listed.rls_enabled, listed.columns.map((each) => each.name).sort()], ["Notes", true, ["body", "id"]]);
await answer(meta.tables.remove(table.id, { cascade: true }));
process.exit();
