// A server of feature flags: some 300 migrations, then its API.
import assert from "node:assert/strict";
import unleash from "unleash-server";
import { clientOf } from "./support.js";

const { PGHOST: host, PGPORT: port, PGUSER: user, PGDATABASE: database } = process.env;
const { server } = await unleash.start({
  db: { host, port: Number(port), user, database, ssl: false },
  server: { host: "127.0.0.1", port: 0 },
  authentication: { type: "none" },
  versionCheck: { enable: false },
  telemetry: false,
  logLevel: "error",
});
const ask = await clientOf(server);
const flags = "/api/admin/projects/default/features";
await ask("POST", flags, { name: "dark-mode" });
await ask("POST", `${flags}/dark-mode/environments/development/strategies`, { name: "default" });
await ask("POST", `${flags}/dark-mode/environments/development/on`, {});
await ask("POST", "/api/admin/features/dark-mode/tags", { type: "simple", value: "colours" });
const flag = await ask("GET", `${flags}/dark-mode`);
assert.ok(flag.environments.find((each) => each.name === "development").enabled);
assert.equal((await ask("GET", "/api/admin/search/features?query=dark")).total, 1);
assert.equal((await ask("GET", "/api/admin/projects/default/overview")).featureTypeCounts[0].count, 1);
assert.ok((await ask("GET", "/api/admin/events")).events.some((event) => event.type === "feature-tagged"));
await ask("DELETE", `${flags}/dark-mode`);
assert.deepEqual((await ask("GET", flags)).features, []);
process.exit();
