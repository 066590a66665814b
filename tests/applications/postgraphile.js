// GraphQL made of the catalog: enums, domains, composite types, computed columns, policies.
import assert from "node:assert/strict";
import { createServer } from "node:http";
import { postgraphile } from "postgraphile";
import { clientOf, sql, url } from "./support.js";

await sql(`
  CREATE SCHEMA shop;
  CREATE TYPE shop.mood AS ENUM ('glad', 'sad');
  CREATE DOMAIN shop.name AS text CHECK (VALUE <> '');
  CREATE TYPE shop.place AS (city text, zip int);
  CREATE TABLE shop.person (id serial PRIMARY KEY, name shop.name, mood shop.mood, home shop.place);
  CREATE TABLE shop.post (id serial PRIMARY KEY, person_id int REFERENCES shop.person, title text);
  CREATE FUNCTION shop.person_greeting(p shop.person) RETURNS text STABLE RETURN 'Hello ' || p.name;
  CREATE FUNCTION shop.search(word text) RETURNS SETOF shop.post STABLE LANGUAGE sql
    AS $$ SELECT * FROM shop.post WHERE title ILIKE '%' || word || '%' $$`);
const api = postgraphile(url, "shop", { ignoreRBAC: false, disableQueryLog: true });
const ask = await clientOf(createServer(api).listen(0, "127.0.0.1"));
const graphql = (query) => ask("POST", "/graphql", { query });

assert.deepEqual(
  await graphql(`mutation {
    createPerson(input: {person: {name: "Ada", mood: GLAD, home: {city: "Bonn"}}}) { person { greeting } }
    createPost(input: {post: {personId: 1, title: "Engines"}}) { post { id } } }`),
  { data: { createPerson: { person: { greeting: "Hello Ada" } }, createPost: { post: { id: 1 } } } },
);
assert.deepEqual(await graphql(`{ search(word: "gin", first: 1) { nodes { personByPersonId { mood home { city } } } } }`), {
  data: { search: { nodes: [{ personByPersonId: { mood: "GLAD", home: { city: "Bonn" } } }] } },
});
process.exit();
