// Drives the SQL editor and the collection browser in Chromium. SCREENSHOTS names a folder for the manual's pictures.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { chromium } from "playwright-core";

const { API_URL, API_USER, API_PASSWORD, SCREENSHOTS } = process.env;
const sql = (text) => execFileSync("psql", ["-XqAtc", text], { encoding: "utf8" }).trim();
const browser = await chromium.launch({ executablePath: "/usr/bin/chromium", args: ["--no-proxy-server"] });
const page = await browser.newPage({ viewport: { width: 1100, height: 720 } });
const problems = [];
page.setDefaultTimeout(120_000);
page.on("pageerror", (error) => problems.push(error));
page.on("dialog", (dialog) => dialog.accept());

const click = (name) => page.getByRole("button", { name, exact: true }).click();
const screenshot = (name) => SCREENSHOTS && page.screenshot({ path: `${SCREENSHOTS}/console-${name}.png` });
async function shown(selector, hasText) {
  await page.locator(selector, { hasText }).first().waitFor();
  assert.equal(await page.locator("img").count(), 0);
}
async function submit(fields, button) {
  for (const [id, text] of Object.entries(fields)) await page.fill(`#${id}`, text);
  await click(button);
}
const markup = "<img src=x onerror=alert(1)>";

await page.goto(`${API_URL}/console`);
await submit({ user: API_USER, password: "wrong" }, "Log in");
await shown("#error", "28P01");
await submit({ password: API_PASSWORD }, "Log in");

await submit({ statement: `
  CREATE TABLE shops AS SELECT id, 'city ' || id % 12 AS city FROM generate_series(1, 200) id;
  CREATE TABLE sales AS SELECT n % 200 AS shop, n % 97 AS amount FROM generate_series(1, 20000) n;
  DO $$ BEGIN RAISE NOTICE '${markup}'; END $$;
  SELECT '${markup}' AS "${markup}", NULL; SELECT shop FROM sales` }, "Run");
for (const place of ["td", "th", "pre"]) await shown(`#results ${place}`, markup);
await shown("#results h2", "only the first 1000 rows");
await submit({ statement: `SELECT\n'é', "${markup}"` }, "Run");
await shown("#error", markup);
await shown("#outcome", "line 2, column 6");
await submit({ statement: `DELETE FROM shops WHERE city <> '${markup}'` }, "Explain");
await shown(".plan code", markup);
await submit({ statement: "SELECT 1; DELETE FROM shops" }, "Explain");
await shown("#error", "42601");
assert.equal(sql("ANALYZE shops, sales; SELECT count(*) FROM shops"), "200");
await submit({ statement: "SELECT pg_sleep(1000)" }, "Run");
await click("Cancel");
await submit({ statement: "SELECT city, sum(amount)\nFROM sales JOIN shops ON shops.id = sales.shop\n" +
  "WHERE amount > 10\nGROUP BY city\nORDER BY 2 DESC" }, "Run and explain");
await shown(".plan", "on sales");
await screenshot("plan");

await page.getByRole("link", { name: "Collections" }).click();
await submit({ "new-name": "sensors" }, "Create");
await shown("#documents", "No documents");
sql(`INSERT INTO sensors (id, doc)
     SELECT 's' || n, jsonb_build_object('floor', n % 5, 'kind', 'thermometer', 'range', ARRAY[-20, n])
     FROM generate_series(10, 34) n`);
await click("Find");
await click("Next");
await shown("#documents", "s34");
await click("Previous");
await shown("#documents", "s10");
await submit({ filter: '{"floor": {"$gte": 4}}' }, "Find");
await click("s34");
await screenshot("collections");
sql(`UPDATE sensors SET doc = doc || '{"moved": true}' WHERE id = 's34'`);
await click("Save");
await shown("#error", "s34");
assert.equal(sql("SELECT doc -> 'moved' FROM sensors WHERE id = 's34'"), "true");

for (const id of [markup, ".."]) {
  const isClosed = () => page.locator("#editor").waitFor({ state: "hidden" });
  await click("New document");
  await submit({ "document-id": id, document: `{"floor": 12345678901234567890.10, "note": "${markup}"}` }, "Save");
  await shown("#documents code", markup);
  await click(id);
  await click("Save");
  await isClosed();
  assert.equal(sql(`SELECT doc -> 'floor' FROM sensors WHERE id = '${id}'`), "12345678901234567890.10");
  await click(id);
  await click("Delete");
  await isClosed();
  assert.equal(sql("SELECT count(*) FROM sensors"), "25");
}
await click("Log out");
await shown("#login", "Password");
assert.deepEqual(problems, []);
await browser.close();
