// consumer.js <URL> <plugin>: prints and confirms the messages of the slot that is named after the plugin.
const client = require('pg-logical-replication');

const [connectionString, name] = process.argv.slice(2);
const plugins = {
  pgoutput: new client.PgoutputPlugin({ protoVersion: 1, publicationNames: ['p'] }),
  wal2json: new client.Wal2JsonPlugin({}),
  test_decoding: new client.TestDecodingPlugin({}),
};
const service = new client.LogicalReplicationService({ connectionString });
service.on('data', (lsn, message) => console.dir(message, { depth: null }));
service.subscribe(plugins[name], name);
