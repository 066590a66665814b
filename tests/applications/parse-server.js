// A back end for apps: functions over jsonb, classes that grow columns, users.
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { clientOf, url } from "./support.js";

const require = createRequire(import.meta.resolve("parse-server"));
const { ParseServer } = require("parse-server");
const parse = new ParseServer({
  databaseURI: url,
  databaseOptions: { host: process.env.PGHOST },
  appId: "app",
  masterKey: "master",
  maintenanceKey: "maintenance",
  serverURL: "http://127.0.0.1/parse",
  logsFolder: null,
  silent: true,
});
await parse.start();
const server = require("express")().use(parse.app).listen(0, "127.0.0.1");
const ask = await clientOf(server, { "x-parse-application-id": "app", "x-parse-master-key": "master" });

const { objectId } = await ask("POST", "/classes/Game", { score: 1, tags: ["a"], more: { level: 1 } });
await ask("POST", "/classes/Game", { score: 7, tags: ["c"] });
await ask("PUT", `/classes/Game/${objectId}`, {
  score: { __op: "Increment", amount: 2 },
  tags: { __op: "AddUnique", objects: ["a", "b"] },
  "more.level": 2,
});
const where = encodeURIComponent(JSON.stringify({ tags: { $all: ["a", "b"] } }));
const { results } = await ask("GET", `/classes/Game?where=${where}`);
assert.deepEqual(results.map(({ score, tags, more }) => [score, tags.sort(), more]), [[3, ["a", "b"], { level: 2 }]]);

const user = { username: "ada", password: "secret" };
await ask("POST", "/users", user);
await assert.rejects(ask("POST", "/users", { ...user, username: "ADA" }), /already exists/);
assert.ok((await ask("POST", "/login", user)).sessionToken);
process.exit();
