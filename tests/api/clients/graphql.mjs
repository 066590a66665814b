// The reference implementation of GraphQL checks the schema and is the oracle for validation. graphql-ws subscribes.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { buildClientSchema, getIntrospectionQuery, parse, parseValue, validate, validateSchema } from "graphql";
import { createClient } from "graphql-ws";
import WebSocket from "ws";

const { API_URLS, API_USER, API_PASSWORD, AEROLITH_SEED = 1, AEROLITH_QUERIES = 3000 } = process.env;
const urls = API_URLS.split(",").map((url) => `${url}/api/v1/graphql`);
const basic = (user) => `Basic ${btoa(`${user}:${API_PASSWORD}`)}`;

async function post(body, user = API_USER) {
  const headers = { authorization: basic(user), "content-type": "application/json" };
  return (await fetch(urls.at(-1), { method: "POST", headers, body: JSON.stringify(body) })).json();
}

execFileSync("psql", ["-Xqc", `
  CREATE TYPE rig AS ENUM ('sloop', 'ketch');
  CREATE TYPE awkward AS ENUM ('true', 'a b');
  CREATE TABLE harbor (id int PRIMARY KEY, name text UNIQUE);
  CREATE TABLE ship (id int PRIMARY KEY, harbor_id int REFERENCES harbor, name text, rig rig, tons float8);
  CREATE TABLE "ID" ("1" awkward[], "__x" point, "and" json, "_" xml);
  CREATE TABLE "shipFilter" ();
  CREATE TABLE "_" (p point);
  CREATE FUNCTION repeat_text(value text) RETURNS text IMMUTABLE RETURN value;
  CREATE ROLE sailor LOGIN PASSWORD '${API_PASSWORD}';
  GRANT DELETE, UPDATE (name) ON ship TO sailor`]);

async function schemaOf(user) {
  const query = getIntrospectionQuery({
    specifiedByUrl: true, directiveIsRepeatable: true, schemaDescription: true, inputValueDeprecation: true, oneOf: true });
  const schema = buildClientSchema((await post({ query }, user)).data);
  assert.deepEqual(validateSchema(schema), []);
  return schema;
}
assert.equal((await schemaOf("sailor")).getType("harbor"), undefined);
const schema = await schemaOf(API_USER);

let state = Number(AEROLITH_SEED) % 2147483646 + 1;
const below = (limit) => (state = (state * 48271) % 2147483647) % limit;
const pick = (items) => items[below(items.length)];
function attempt(work) {
  try {
    return work();
  } catch {
    return undefined;
  }
}

// Valid documents. Mutations replace, delete and repeat their words, and keep most results syntactically valid.
const documents = [
  `query A ( $n:Int=1 $b:Boolean! ) { ship ( first: $n offset: 1 ) @skip(if:$b) { nodes { id ...F x:name } totalCount } }
   fragment F on ship { id x:name harbor{id} ... on ship @include(if:true) { rig harbor{x:id} } }`,
  `query A ( $n: Int ! $l: [Int!] = [1] ) { ship ( filter: { id: { in: $l notIn: [$n] eq: $n } rig: { eq: sloop }
   tons: { gt: 1.5 } name: { eq: "a" } } orderBy: {id:ASC} ) { totalCount } } query B { __typename }`,
  `{ ...F ...G ship_by_pk(id:1) { id x:id } } fragment F on Query { ship_by_pk ( id: 1 ) { name x:id } ...G }
   fragment G on Query { __typename __type(name:"a"){name} __schema{description} }`,
  `mutation A ( $n: Int = 1 ) { insert_ship ( objects: [ { id: $n name: null } ] upsert: by_pk ) { records { id } } }`,
  `query B ( $n: Int = 1 ) { ...G } query A ( $n: Int ! ) { ...G } fragment G on Query { ship_by_pk ( id: $n ) { id } }`,
  `subscription { ship{kind} ... on Subscription { ship{cursor} } }`,
].map((text) => text.split(/\s+/));
const words = [...documents.flat().filter((word) => word.length > 1), "1", "2147483648", "-0", "1e3", "1.", "true",
  "TRUE", "[Int]", "Float", "[]", "[null]", "{}", "@nope", "@skip", "x:", "#\n", "\ufeff"];

let valid = 0;
for (let i = 0; i < AEROLITH_QUERIES; ) {
  const parts = [...pick(documents)];
  for (let edits = 1 + below(2); edits > 0; edits--)
    parts.splice(below(parts.length), below(2), ...pick([[], [pick(words)], [pick(parts)]]));
  const query = parts.join(" "), document = attempt(() => parse(query));
  if (!document && below(8)) continue;
  // Editions of the specification disagree on directives at the root of a subscription, and on descriptions.
  if (/subscription.*@/s.test(query) || JSON.stringify(document)?.includes('"description":')) continue;
  const problems = document ? validate(schema, document) : ["syntax"];
  // An operation is chosen after validation, so nothing runs.
  const { message } = (await post({ query, operationName: "Missing" })).errors[0];
  assert.equal(message.startsWith("Unknown operation"), !problems.length, `${query}\n${message}\n${problems}`);
  valid += !problems.length;
  i++;
}
console.log(`${AEROLITH_QUERIES} documents, of which ${valid} are valid`);

const pieces = [" ", "  ", "\t", "\n", "\r\n", "\r", "a", "é", '"', "\\", '\\"""', "\\n", "\\u00e9", "\\u{1F600}", "\\uD83D",
  "\\uDE00", "\\uD83D\\uDE00", "\\u{}"];
for (let i = 0; i < AEROLITH_QUERIES / 10; i++) {
  const quote = pick(['"', '"""']);
  const text = quote + Array.from({ length: below(3 * quote.length + 1) }, () => pick(pieces)).join("") + quote;
  const { data } = await post({ query: `{ repeat_text(value: ${text}) }` });
  assert.equal(data?.repeat_text, attempt(() => parseValue(text).value), JSON.stringify(text));
}

const [first, last] = [urls[0], urls.at(-1)].map((url) => createClient({
  url: url.replace("http", "ws"), webSocketImpl: WebSocket, connectionParams: { authorization: basic(API_USER) } }));
const query = `subscription ($after: String, $progress: Boolean) {
  ship(after: $after, progress: $progress) { kind cursor record { id } } }`;
const nextEvent = async (events) => (await events.next()).value.data.ship;
const start = await nextEvent(first.iterate({ query, variables: { progress: true } }));
assert.equal(start.kind, "progress");
const events = first.iterate({ query, variables: { after: start.cursor } });
await first.iterate({ query: "mutation { insert_ship(objects: [{id: 1}, {id: 2}]) { affectedCount } }" }).next();
const { record, cursor } = await nextEvent(events);
assert.deepEqual(record, { id: 1 });
await first.dispose();
assert.deepEqual((await nextEvent(last.iterate({ query, variables: { after: cursor } }))).record, { id: 2 });
await assert.rejects(last.iterate({ query: "subscription { nope }" }).next());
await last.dispose();
execFileSync("psql", ["-Xqc", 'DROP TABLE "ID", "shipFilter", "_"']);
