// Runs the unmodified @grpc/grpc-js. On a cluster, a watch resumes at another node.
import assert from 'node:assert/strict';
import grpc from '@grpc/grpc-js';
import loader from '@grpc/proto-loader';

const { AEROLITH_SOURCE, API_GRPC_ADDRESSES, API_USER, API_PASSWORD } = process.env;
const definition = loader.loadSync(`${AEROLITH_SOURCE}/src/api/grpc/collections.proto`,
                                   { longs: Number, enums: String, defaults: true });
const { Collections } = grpc.loadPackageDefinition(definition).aerolith.v1;
const clients = API_GRPC_ADDRESSES.split(',').map((each) => new Collections(each, grpc.credentials.createInsecure()));
const metadata = new grpc.Metadata();
metadata.set('authorization', `Basic ${btoa(`${API_USER}:${API_PASSWORD}`)}`);
const collection = 'birds';
const settled = (start) => new Promise((resolve, reject) => start((error, value) => error ? reject(error) : resolve(value)));
const call = (method, request, credentials = metadata) =>
  settled((done) => clients[0][method]({ collection, ...request }, credentials, done));

async function watch(client, resume) {
  const events = client.watch({ collection, resume }, metadata)[Symbol.asyncIterator]();
  assert.equal((await events.next()).value.op, 'PROGRESS');
  return async function next() {
    const { value } = await events.next();
    return value.op === 'PROGRESS' ? next() : value;
  };
}

await assert.rejects(call('list', {}, new grpc.Metadata()), { code: grpc.status.UNAUTHENTICATED });
await call('create');
assert.deepEqual((await call('list')).collections, [collection]);
const first = await watch(clients[0]);
await call('batch', { changes: [{ id: 'kiwi', json: '{"flies": false}' }, { id: 'wren', json: '{"flies": true}' }] });
const resumed = await watch(clients.at(-1), (await first()).resume);
assert.equal((await resumed()).document.id, 'wren');

const change = { op: 'PATCH', id: 'kiwi', json: '{"kg": 3}', ifMatch: [(await call('get', { id: 'kiwi' })).etag] };
assert.equal((await call('write', { change })).version, 2);
await assert.rejects(call('write', { change }), { code: grpc.status.FAILED_PRECONDITION });
assert.deepEqual(JSON.parse((await resumed()).document.json), { flies: false, kg: 3 });
assert.deepEqual((await call('query', { filter: '{"flies": true}' })).documents.map((each) => each.id), ['wren']);

const data = Buffer.concat(await clients[0].export({ collection }, metadata).map((each) => each.data).toArray());
await call('create', { collection: 'copy' });
await settled((done) => clients[0].import(metadata, done).end({ collection: 'copy', data, last: true }));
assert.equal(JSON.parse((await call('statistics', { collection: 'copy' })).json).documents, 2);
await call('drop');
await assert.rejects(resumed(), (error) => error.metadata.get('sqlstate')[0] === '42P01');
for (const client of clients) client.close();
