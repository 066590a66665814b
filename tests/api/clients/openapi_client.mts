// A client whose requests and results are checked against the generated types. openapi.mjs compiles and runs it.
import createClient from 'openapi-fetch';
import type { paths } from './openapi_types.mjs';

function equal<T>(actual: T, expected: NoInfer<T>) {
  if (actual !== expected) throw new Error(`expected ${expected} but got ${actual}`);
}

export async function exercise(baseUrl: string, headers: Record<string, string>) {
  const { GET, POST, PUT, PATCH, DELETE } = createClient<paths>({ baseUrl, headers });
  const fruit = '/api/v1/rest/fruit';
  equal((await POST(fruit, { body: { name: 'fig', order: 3 } })).response.status, 201);
  await PATCH(fruit, { params: { query: { name: 'eq.fig' } }, body: { state: 'ripe' } });
  equal((await GET(fruit, { params: { query: { '"order"': 'eq.3', limit: 1 } } })).data?.[0].state, 'ripe');
  // @ts-expect-error: the name is required
  equal((await POST(fruit, { body: { state: null } })).error?.code, '23502');
  // @ts-expect-error: the enum has no such label
  equal((await PATCH(fruit, { body: { state: 'blue' } })).error?.code, '22P02');
  equal((await DELETE(fruit, { params: { header: { Prefer: 'return=representation' } } })).data?.length, 1);
  equal((await GET('/api/v1/rest/odd%20%7Bname%7D%2F%C3%A9')).data?.length, 0);
  equal((await POST('/api/v1/rest/rpc/twice', { body: { n: 2 } })).data, 4);
  equal((await GET('/api/v1/rest/rpc/twice', { params: { query: { n: 3 } } })).data, 6);

  const collection = '/api/v1/collections/{collection}';
  const params = { path: { collection: 'baskets', id: 'a' } };
  equal((await POST('/api/v1/collections', { body: { name: 'baskets' } })).data?.name, 'baskets');
  equal((await PUT(`${collection}/documents/{id}`, { params, body: { figs: 1 } })).data?.version, 1);
  const operations = [{ op: 'patch' as const, id: 'a', document: { figs: 2 } }];
  equal((await POST(`${collection}/batch`, { params, body: { operations } })).data?.results[0].version, 2);
  equal((await GET(`${collection}/documents/{id}`, { params })).data?.figs, 2);
  equal((await POST(`${collection}/query`, { params, body: { filter: { figs: 2 } } })).data?.documents[0].id, 'a');
  equal((await GET(collection, { params })).data?.documents, 1);
  equal((await DELETE(collection, { params })).response.status, 204);
}
