// Runs the unmodified @supabase/postgrest-js as an unprivileged role. Successive requests go to different nodes.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { PostgrestClient } from '@supabase/postgrest-js';

const sql = (text) => execFileSync('psql', ['-Xq', '-c', text]);
const headers = { Authorization: `Basic ${btoa('pilot:secret')}` };
const clients = process.env.API_URLS.split(',').map((url) => new PostgrestClient(`${url}/api/v1/rest`, { headers }));
let turn = 0;
const db = () => clients[turn++ % clients.length];
const ships = () => db().from('ships');
const returns = async (request, expected) => assert.deepEqual((await request.throwOnError()).data, expected);
const fails = async (request, code) => assert.equal((await request).error?.code, code);

sql(`CREATE ROLE pilot LOGIN PASSWORD 'secret';
     ALTER ROLE pilot SET pgrst.db_plan_enabled = on;
     ALTER ROLE pilot SET pgrst.db_tx_end = 'commit-allow-override';
     CREATE TABLE ports (id int PRIMARY KEY, name text);
     CREATE TABLE ships (id int PRIMARY KEY, port int REFERENCES ports, name text UNIQUE, flags text[], spec jsonb,
                         crew int4range, afloat bool DEFAULT true);
     ALTER TABLE ships ENABLE ROW LEVEL SECURITY;
     CREATE POLICY known ON ships USING (id < 100);
     INSERT INTO ships VALUES (100);
     CREATE FUNCTION fleet(ids int[]) RETURNS SETOF ships STABLE LANGUAGE sql
         AS 'SELECT * FROM ships WHERE id = ANY (ids)';
     GRANT ALL ON ports, ships TO pilot`);

await returns(db().from('ports').insert([{ id: 1, name: 'Oslo' }, { id: 2, name: 'Cork' }]), null);
await returns(ships().insert([
  { id: 1, port: 1, name: 'Grey Gulls', flags: ['a', 'b'], spec: { masts: 2 }, crew: '[1,5)' },
  { id: 2, port: 2, name: 'Tern, (II)', flags: ['b'], spec: { masts: 3 }, crew: '[5,9)', afloat: false },
  { id: 3 },
], { defaultToNull: false }).select('afloat'), [{ afloat: true }, { afloat: false }, { afloat: true }]);

for (const [ids, method, ...operands] of [
  [[1], 'eq', 'spec->>masts', 2], [[2], 'neq', 'port', 1], [[3], 'gt', 'id', 2], [[2, 3], 'gte', 'id', 2],
  [[1], 'lt', 'id', 2], [[1, 2], 'lte', 'id', 2], [[1], 'like', 'name', 'Grey %'], [[2], 'ilike', 'name', 't*'],
  [[1], 'likeAllOf', 'name', ['G%', '%s']], [[1, 2], 'ilikeAnyOf', 'name', ['g%', 't%']],
  [[2], 'regexMatch', 'name', 'I+'], [[1], 'regexIMatch', 'name', '^g'], [[3], 'is', 'name', null],
  [[2, 3], 'isDistinct', 'port', 1], [[2], 'in', 'name', ['Tern, (II)', 'x']], [[3], 'notIn', 'id', [1, 2]],
  [[1], 'contains', 'flags', ['a']], [[2], 'contains', 'spec', { masts: 3 }], [[2], 'containedBy', 'flags', ['b']],
  [[2], 'rangeGt', 'crew', '[1,3)'], [[2], 'rangeGte', 'crew', '[2,3)'], [[1], 'rangeLt', 'crew', '[6,7)'],
  [[1], 'rangeLte', 'crew', '[6,7)'], [[2], 'rangeAdjacent', 'crew', '[9,10)'], [[1, 2], 'overlaps', 'flags', ['b']],
  [[1], 'textSearch', 'name', 'gull -tern', { type: 'websearch', config: 'english' }],
  [[1], 'match', { port: 1, afloat: true }], [[2], 'not', 'afloat', 'is', true],
  [[1, 3], 'or', 'name.is.null, and(flags.cs.{a,b},id.in.(1,2))'],
]) {
  await returns(ships().select('id')[method](...operands).order('id'), ids.map((id) => ({ id })));
}

await returns(ships().select('id, home:ports!inner(name)').eq('home.name', 'Cork').single(),
  { id: 2, home: { name: 'Cork' } });
const nested = { referencedTable: 'ships' };
await returns(db().from('ports').select('ships(id)').or('id.eq.2', nested).order('id', nested).limit(1, nested)
  .order('name'), [{ ships: [{ id: 2 }] }, { ships: [] }]);
await returns(ships().select().eq('id', 100).maybeSingle(), null);
await returns(ships().select().eq('id', 3).stripNulls(), [{ id: 3, afloat: true }]);
await returns(db().schema('public').from('ports').select().order('id').csv(), 'id,name\n1,Oslo\n2,Cork');
await returns(db().rpc('fleet', { ids: [1, 100] }).select('...ports(name)'), [{ name: 'Oslo' }]);
await returns(db().rpc('fleet', { ids: [1, 2] }, { get: true }).select('id.sum()'), [{ sum: 3 }]);
const page = await ships().select('id', { count: 'exact' }).order('id', { ascending: false }).range(1, 1);
assert.deepEqual([page.status, page.count, page.data], [206, 3, [{ id: 2 }]]);
assert.equal((await ships().select('*', { count: 'exact', head: true })).count, 3);
assert.match((await ships().select().eq('id', 1).explain()).data, /ships_pkey/);

await returns(ships().upsert({ id: 4, name: 'Grey Gulls' }, { onConflict: 'name' }).select('id,port'),
  [{ id: 4, port: 1 }]);
await returns(ships().upsert({ id: 2 }, { ignoreDuplicates: true }).select(), []);
await returns(ships().update({ port: 2 }).eq('id', 3).select('ports(id)').single(), { ports: { id: 2 } });
await fails(ships().insert({ id: 101 }), '42501');
await fails(ships().select().single(), 'PGRST116');
await fails(ships().delete().maxAffected(2), 'PGRST124');
await returns(ships().delete().rollback(), null);
assert.equal((await ships().delete({ count: 'exact' })).count, 3);

// Every node sees a schema change and a revocation with its next request.
sql('ALTER TABLE ports RENAME name TO city; REVOKE ALL ON ships FROM pilot');
for (const client of clients) {
  await returns(client.from('ports').select().eq('city', 'Oslo'), [{ id: 1, city: 'Oslo' }]);
  await fails(client.from('ships').select(), '42501');
}
sql('DROP FUNCTION fleet; DROP TABLE ships, ports; DROP ROLE pilot');
