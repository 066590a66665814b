// Accounts and sessions, with migrations that it finds by looking at the catalog.
import assert from "node:assert/strict";
import { betterAuth } from "better-auth";
import { getMigrations } from "better-auth/db/migration";
import pg from "pg";

const options = {
  database: new pg.Pool(),
  baseURL: "http://127.0.0.1",
  secret: "only for this test, and long enough for it",
  emailAndPassword: { enabled: true },
};
await (await getMigrations(options)).runMigrations();
assert.deepEqual((await getMigrations(options)).toBeCreated, []);
const { api } = betterAuth(options);
const body = { name: "Ada", email: "ada@example.test", password: "a long password" };
await api.signUpEmail({ body });
assert.equal((await api.signInEmail({ body })).user.name, "Ada");
await assert.rejects(api.signInEmail({ body: { ...body, password: "another password" } }));
process.exit();
