// Drives the console in Chromium. A cluster loses all nodes but one. See ../README.md for the variables.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import { chromium } from "playwright-core";

const { AEROLITH, CONSOLE_URL, API_USER, API_PASSWORD, PGHOST, SCREENSHOTS } = process.env;
const [ports, pids] = ["NODE_PORTS", "NODE_PIDS"].map((name) => process.env[name].split(","));
const isCluster = ports.length > 1;
const sql = (text) => execFileSync("psql", ["-XqAtc", text], { encoding: "utf8" }).trim();
const browser = await chromium.launch({ executablePath: "/usr/bin/chromium", args: ["--no-proxy-server"] });
const page = await browser.newPage({ viewport: { width: 1360, height: 850 } });
const problems = [];
page.setDefaultTimeout(((process.env.AEROLITH_HANG_TIMEOUT ?? 300) * 1000) / 5);
page.on("pageerror", (error) => problems.push(error));
page.on("console", (message) => /Content Security|Trusted/.test(message.text()) && problems.push(message.text()));
page.on("request", (request) => request.url().includes(CONSOLE_URL) || problems.push(request.url()));
if (process.env.PAGES_FROM_SOURCE) {
  await page.context().route(/\/console\/[\w.-]+$/, async (route) => {
    const path = `${process.env.AEROLITH_SOURCE}/src/api/console/page/${route.request().url().split("/").at(-1)}`;
    await (existsSync(path) ? route.fulfill({ path }) : route.continue());
  });
}

const markup = "<img src=x onerror=alert(1)>";
const find = (selector, hasText) => page.locator(selector, { hasText }).first();
const click = (name, scope = page) => scope.getByRole("button", { name, exact: true }).first().click();
const dialog = () => page.locator("dialog").last();
const closed = () => page.locator("dialog").first().waitFor({ state: "detached" });
const settled = () => page.waitForFunction(() => !document.querySelector(".loading"));
async function shown(selector, hasText) {
  await find(selector, hasText).waitFor();
  assert.equal(await page.locator("img:not(.brand img)").count(), 0);
}
async function screenshot(name) {
  if (!SCREENSHOTS || !isCluster) return;
  await settled();
  await page.screenshot({ path: `${SCREENSHOTS}/console-${name}.png` });
}
async function open(label) {
  if (await page.locator("dialog").count()) await page.keyboard.press("Escape");
  await find("nav a", label).click();
  await shown("h1", label);
  await settled();
}
async function logIn(user, password) {
  await page.fill("[name=user]", user);
  await page.fill("[name=password]", password);
  await click("Log in");
}
async function submit(text, button = "Run") {
  await page.locator(".CodeMirror").evaluate((host, text) => host.CodeMirror.setValue(text), text);
  await click(button);
}
async function eventually(check) {
  while (!check()) await new Promise((resolve) => setTimeout(resolve, 200));
}
async function visitAllPages(denied) {
  for (const label of await page.locator("nav a").allTextContents()) {
    await open(label);
    assert.deepEqual(await page.locator(".state.failed").allTextContents(), [], label);
    assert.equal(await page.locator(".state.denied").count(), Number(denied.includes(label)), label);
  }
}

async function login() {
  await page.goto(CONSOLE_URL);
  await logIn(API_USER, "wrong");
  await shown(".state", "28P01");
  await logIn(API_USER, API_PASSWORD);
  await shown(".health", "Healthy");
  await page.reload();
  await shown(".health", "Healthy");
  assert(!(await page.evaluate(() => JSON.stringify([sessionStorage, localStorage]))).includes(API_PASSWORD));
}

async function editor() {
  await open("SQL editor");
  await submit(`
    CREATE TABLE shops AS SELECT id, 'city ' || id % 12 AS city FROM generate_series(1, 200) id;
    ALTER TABLE shops ADD PRIMARY KEY (id);
    CREATE TABLE sales AS SELECT n % 200 AS shop, n % 97 AS amount FROM generate_series(1, 20000) n;
    CREATE TABLE "${markup}" (); CREATE USER clerk PASSWORD 'of clerk'; GRANT SELECT ON shops TO clerk;
    DO $$ BEGIN RAISE NOTICE '${markup}'; END $$;
    SELECT '${markup}' AS "${markup}", NULL; SELECT shop FROM sales`);
  for (const place of ["td", "th", "pre"]) await shown(`.results ${place}`, markup);
  await shown(".results h2", "only the first 10,000 rows");
  await submit(`SELECT\n'é', "${markup}"`);
  await shown(".state.failed", markup);
  await shown("[role=status]", "line 2, column 6");
  await submit(`DELETE FROM shops WHERE city <> '${markup}'`, "Explain");
  await shown(".operator code", markup);
  await submit("SELECT 1; DELETE FROM shops", "Explain");
  await shown(".state.failed", "42601");
  assert.equal(sql("ANALYZE shops, sales; SELECT count(*) FROM shops"), "200");
  await submit("SELECT * FROM shops WHERE id = $1", "Explain");
  await shown(".operator code", "$1");

  const sleepers = () => sql("SELECT count(*) FROM pg_stat_activity WHERE query = 'SELECT pg_sleep(1000)'");
  await submit("SELECT pg_sleep(1000)");
  await eventually(() => sleepers() == "1");
  await click("Cancel");
  await eventually(() => sleepers() == "0");

  await submit(`SELECT 9007199254740993 AS n, 'a,"b"' AS t, NULL AS t, '' AS e`);
  for (const [format, expected] of [
    ["CSV", `n,t,t,e\n9007199254740993,"a,""b""",,""\n`],
    ["JSON", `[\n  {"n": 9007199254740993, "t": "a,\\"b\\"", "t_": null, "e": ""}\n]\n`],
  ]) {
    const [download] = await Promise.all([page.waitForEvent("download"), click(`Export ${format}`)]);
    assert.equal(readFileSync(await download.path(), "utf8"), expected);
  }

  await submit("");
  await page.locator(".CodeMirror").click();
  await page.keyboard.type("TABLE shop");
  await shown(".CodeMirror-hint-active", "shops");
  await page.keyboard.press("Tab");
  await page.keyboard.press("Control+Enter");
  await shown(".results h2", "200 rows");
  await shown(".cm-keyword", "TABLE");
  await submit(
    "SELECT city, sum(amount)\nFROM sales JOIN shops ON shops.id = sales.shop\n" +
      "WHERE amount > 10\nGROUP BY city\nORDER BY 2 DESC",
    "Run and explain",
  );
  await shown(".operator", "on sales");
  await screenshot("editor");
  await click("History");
  assert(!(await dialog().textContent()).includes("CREATE TABLE shops")); // It has a password.
  await find("dialog tr", "TABLE shops").click();
  await shown(".CodeMirror", "TABLE shops");
}

async function openTable(name) {
  await open("Databases");
  await find("tr.opens", "postgres").click();
  await find("tr.opens", name).click();
  await click("Data");
}

async function data() {
  await openTable(markup);
  await shown(".state", "No rows");
  await openTable("public.shops");
  await click("Next");
  await shown("footer", "Rows 51 to 100");
  await page.getByLabel("Filter").fill("city = 'city 3'");
  await click("Apply");
  await shown("footer", "Rows 1 to 17");
  await click("Indexes");
  await shown("td", "shops_pkey");

  const authorization = `Basic ${btoa(`${API_USER}:${API_PASSWORD}`)}`;
  await fetch(`${process.env.API_URL}/api/v1/collections`, {
    method: "POST",
    body: '{"name": "sensors"}',
    headers: { authorization, "content-type": "application/json" },
  });
  sql(
    "INSERT INTO sensors (id, doc) SELECT 's' || n, jsonb_build_object('floor', n % 5) FROM generate_series(10, 34) n",
  );
  await openTable("public.sensors");
  await page.getByLabel("Filter").fill('{"floor": {"$gte": 4}}');
  await click("Apply");
  await shown("footer", "Rows 1 to 5");
  await find("tr.opens", "s34").click();
  sql(`UPDATE sensors SET doc = doc || '{"moved": true}' WHERE id = 's34'`);
  await click("Save");
  await shown("dialog .state", "has been changed");
  await click("Close");
  await click("New document");
  await dialog().getByLabel("ID").fill(markup);
  await dialog().locator("textarea").fill('{"floor": 12345678901234567890.10}');
  await click("Save");
  await closed();
  await find("tr.opens", markup).click();
  await click("Save");
  await closed();
  assert.equal(sql(`SELECT doc -> 'floor', version FROM sensors WHERE id = '${markup}'`), "12345678901234567890.10|2");
  await page.locator("tr.opens", { hasText: markup }).getByRole("cell", { name: "2", exact: true }).click();
  await click("Delete…");
  await click("Delete");
  await closed();
  assert.equal(sql("SELECT count(*) FROM sensors"), "25");
}

// In a cluster, the holder is on another node than the console, and the waiters are on different nodes.
async function blocking() {
  const psql = (port, name) =>
    spawn("psql", ["-Xq", "-p", port, "-vON_ERROR_STOP=1"], { env: { ...process.env, PGAPPNAME: name } });
  const holder = psql(ports.at(-1), "holder");
  holder.stdin.write("BEGIN;\nUPDATE shops SET city = 'Bergen' WHERE id = 7;\n");
  await eventually(
    () =>
      sql("SELECT state FROM pg_stat_activity WHERE query LIKE '%Bergen%' AND application_name = 'holder'") ==
      "idle in transaction",
  );
  const exits = ["Oslo", "Turku"].map((city, i) => {
    const waiter = psql(ports[(i + 1) % ports.length], city);
    waiter.stdin.end(`UPDATE shops SET city = '${city}' WHERE id = 7;\n`);
    return once(waiter, "exit");
  });
  await open("Sessions");
  await shown("tr", "blocks 2 sessions");
  await screenshot("sessions");
  await click("Cancel", find("tr", "Turku"));
  await click("Cancel the statement of session", dialog());
  assert.equal((await exits[1])[0], 3);
  await click("Terminate", find("tr", "blocks 1 session"));
  await shown("dialog", "Bergen");
  await click("Terminate session", dialog());
  assert.equal((await exits[0])[0], 0);
  assert.equal(sql("SELECT city FROM shops WHERE id = 7"), "Oslo");
  await shown(".state", "No session is blocked");
  holder.kill();
}

// The page takes the time from the server, and is told that a day has passed.
async function yesterday() {
  const recorded = () =>
    sql("SELECT extract(epoch FROM time) FROM aerolith.statement_history WHERE query ~ 'AS slowest FROM'");
  await eventually(recorded);
  const nextDay = new Date(recorded() * 1000);
  nextDay.setHours(36);
  await page.route("**/api/sql?*", async (route) => {
    if (!route.request().postData().includes("AS sees_all")) return route.continue();
    const json = await (await route.fetch()).json();
    json.results[0].rows[0][0] = nextDay.toISOString().replace("T", " ").replace("Z", "+00");
    await route.fulfill({ json });
  });
  await page.reload();
  await open("Statements");
  await shown(".state", "No statements");
  await page.getByLabel("Time range").selectOption("yesterday");
  await click("Slowest");
  await page.getByLabel("Filter statements").fill("FROM shops");
  await find("tr.opens:first-child", "AS slowest").click();
  await shown("pre.plan", "on shops");
  await shown("dialog canvas");
  await screenshot("statement");
  await page.keyboard.press("Escape");
  await open("Overview");
  await shown("canvas");
  await page.getByLabel("Time range").selectOption("900");
  await page.unrouteAll({ behavior: "ignoreErrors" });
  await page.reload();
  await page.locator("canvas").nth(10).waitFor();
  const { x, y } = await page.locator("canvas").first().boundingBox();
  await page.mouse.move(x + 100, y + 50);
  await page.mouse.down();
  await page.mouse.move(x + 200, y + 50);
  await page.mouse.up();
  await page.locator("option[value=shown]").waitFor({ state: "attached" });
}

async function failedJob() {
  assert.throws(() =>
    execFileSync("psql", ["-Xc", "CREATE UNIQUE INDEX CONCURRENTLY ON sales (shop)"], { stdio: "ignore" }),
  );
  await open("Jobs");
  await click("Failed");
  await shown(".error-text", "unique");
}

// Puts markup into every name that a page shows. The word "console_query" must not hide the statement of another role.
async function hostileNames() {
  const name = `"${markup}"`,
    database = `dbname='${markup}' user='${markup}' password=x host=127.0.0.1`;
  sql(`CREATE USER ${name} PASSWORD 'x'; CREATE RESOURCE GROUP ${name}`);
  sql(`CREATE DATABASE ${name} OWNER ${name}`);
  const session = spawn("psql", ["-Xq", `${database} application_name='${markup}'`]);
  session.stdin.write(`
    CREATE TABLE ${name} (${name} text PRIMARY KEY DEFAULT '${markup}', CONSTRAINT "check ${markup}" CHECK (true));
    COMMENT ON COLUMN ${name}.${name} IS '${markup}';
    INSERT INTO ${name} DEFAULT VALUES;
    SELECT pg_sleep(1) AS console_query, * FROM ${name};
    BEGIN; LOCK ${name};\n`);
  await eventually(() =>
    sql("SELECT 1 FROM aerolith.statement_history WHERE query LIKE '%sleep%AS console_query, *%'"),
  );
  await open("Sessions");
  await page
    .locator("tr.opens", { hasText: `LOCK ${name}` })
    .getByRole("cell")
    .first()
    .click();
  await shown("dialog dd", markup);
  await shown("dialog td", markup);
  await open("Statements");
  await find("tr.opens", "AS console_query, *").click();
  await shown("pre.plan", markup);
  await open("Tenants");
  await shown("td", markup);
  session.kill();
  await open("Databases");
  await find("tr.opens", markup).click();
  await shown(".crumbs", markup);
  await find("tr.opens", `public.${name}`).click();
  for (const part of ["Columns", "Data", "Indexes", "Constraints"]) {
    await click(part);
    await settled();
    await shown("td", markup);
  }
  await open("SQL editor");
  await submit("");
  await page.locator(".CodeMirror").click();
  await page.waitForFunction(() => document.querySelector(".CodeMirror").CodeMirror.getOption("hintOptions").tables);
  await page.keyboard.press("Control+Space");
  await shown(".CodeMirror-hint", markup);
  await page.keyboard.press("Escape");
  await visitAllPages([]);
  await open("SQL editor");
  await page.getByLabel("Database").selectOption("postgres");
}

// A page of another origin can neither use a ticket that it knows, nor log in, nor embed the console.
async function otherSite() {
  const site = createServer((_, response) => response.end("<html></html>")).listen(0, "127.0.0.1");
  await once(site, "listening");
  const other = await browser.newPage(),
    ticket = JSON.parse(await page.evaluate(() => sessionStorage.ticket));
  await other.goto(`http://127.0.0.1:${site.address().port}`);
  const statuses = await other.evaluate(
    async ([url, ...authorizations]) => {
      const body = JSON.stringify({ sql: "CREATE TABLE forged ()" }),
        statuses = [];
      for (const [i, endpoint] of ["sql", "login"].entries()) {
        for (const mode of ["cors", "no-cors"]) {
          const request = {
            method: "POST",
            mode,
            body,
            credentials: "include",
            headers: { authorization: authorizations[i] },
          };
          statuses.push(
            await fetch(`${url}/console/api/${endpoint}`, request).then(
              ({ status }) => status,
              () => 0,
            ),
          );
        }
      }
      await new Promise((onload) =>
        document.body.append(Object.assign(document.createElement("iframe"), { src: url, onload })),
      );
      return statuses;
    },
    [CONSOLE_URL, `Bearer ${ticket}`, `Basic ${btoa(`${API_USER}:${API_PASSWORD}`)}`],
  );
  assert.deepEqual(statuses, [0, 0, 0, 0]);
  assert.equal(sql("SELECT to_regclass('forged')"), "");
  assert(!other.frames()[1].url().startsWith(CONSOLE_URL));
  await other.close();
  site.close();
}

async function services() {
  sql(`BACKUP CLUSTER TO 'file://${PGHOST}/backups-${ports[0]}'`);
  sql(`CREATE CHANGEFEED "${markup}" FOR TABLE shops INTO 'file://${PGHOST}/feed-${ports[0]}'`);
  await open("Backups");
  await shown(".tile", /Last backup.*(ago|now)/);
  await page.getByLabel("Location").fill(`file://${PGHOST}/backups-${ports[0]}`);
  await click("List");
  await shown("td", /^CLUSTER$/);
  await open("Feeds");
  await click("Pause", find("tr", markup));
  await click("Cancel", find("tr", "paused"));
  await click("Cancel the job");
  await closed();
  await eventually(() => sql("SELECT count(*) FROM aerolith.changefeeds WHERE state IN ('running', 'paused')") == "0");
  if (!isCluster) return;
  sql("ALTER TABLE shops SPLIT AT VALUES (50), (100)");
  await open("Groups and shards");
  await shown("tr", /1 \(system\).*healthy.*1 failure/);
  await find("tr", "shops").locator(".heat button").nth(2).click();
  await shown("dialog dd", "shops");
  sql("SELECT aerolith.take_digests()");
  await open("Evidence");
  await shown("td", "agrees");
}

async function ordinaryRole() {
  await click("Log out");
  await logIn("clerk", "of clerk");
  await shown("aside", "clerk");
  await visitAllPages(["Overview"]);
  await open("Statements");
  await page.getByLabel("Time range").selectOption("3600");
  for (const source of ["Since start", "History"]) {
    await click(source);
    await settled();
    const roles = await page.locator("tbody td:nth-child(3)").allTextContents();
    assert.deepEqual(
      roles.filter((role) => role != "clerk"),
      [],
    );
  }
  await openTable("public.sales");
  await shown(".state.denied", "needs SELECT");
  await openTable("public.shops");
  await shown("footer", "Rows 1 to 50");
  sql("ALTER ROLE clerk PASSWORD 'changed'");
  await shown(".login", "Your login has ended");
  await logIn(API_USER, API_PASSWORD);
}

// Runs the command that the console shows, with ports that are reserved for this test. Returns the node's process.
async function addNode() {
  await click("Add a node");
  await click("Create a token");
  await shown("dialog .state", "cluster token --ca");
  execFileSync(AEROLITH, ["cluster", "token", "--ca", process.env.CA_DIRECTORY, "--host", PGHOST, "--port", ports[0]]);
  await click("Create a token");
  const [client, http, peer] = process.env.SPARE_PORTS.split(",");
  const command = (await find("dialog pre").textContent())
    .replace("aerolith start", `exec setpriv --pdeathsig=KILL ${AEROLITH} start --socket-dir ${PGHOST}`)
    .replace("NEW_DIRECTORY", `${PGHOST}/added`)
    .replace(/--port \d+ --http-port \d+/, `--port ${client} --http-port ${http}`)
    .replace(/(--peer-listen|--advertise) 127.0.0.1:\d+/g, `$1 127.0.0.1:${peer}`);
  await page.keyboard.press("Escape");
  return spawn("bash", ["-c", command], { stdio: "ignore" });
}

// Replaces a node, and then examines an outage.
async function nodes() {
  await open("Nodes");
  const others = await page.locator("tr:not(:has-text('this one')) td:first-child > strong").allTextContents();
  const row = (name) => find(`tr:has(strong:text-is("${name}"))`);
  async function remove(name) {
    await click("Remove", row(name));
    assert(await dialog().getByRole("button", { name: "Remove" }).isDisabled());
    await dialog().getByRole("textbox").fill(name);
    await click("Remove", dialog());
  }
  await remove(others[0]);
  await shown("dialog .state", "the minimum is three");
  await click("Close");
  const added = await addNode();
  added.unref();
  await row("node 4").getByText("voter").waitFor();
  await click("Drain", row(others[0]));
  await click("Drain", dialog());
  await row(others[0]).getByText("draining").waitFor();
  await screenshot("nodes");
  await click("Resume", row(others[0]));
  await row(others[0]).getByText("active").waitFor();
  await remove(others[0]);
  await shown(".toast", "has left the cluster");
  await shown("tr", "node removal");
  await eventually(() => sql("SELECT count(*) FROM aerolith.nodes") == "3");

  for (const pid of [added.pid, ...pids.slice(1)]) process.kill(pid, "SIGKILL");
  await shown(".health", "No leader");
  await row(others[1]).getByText("unreachable").waitFor();
  await screenshot("outage");
}

try {
  await login();
  await editor();
  sql("SELECT pg_sleep(2) AS slowest FROM shops WHERE id = 1");
  await data();
  await blocking();
  await failedJob();
  await services();
  await hostileNames();
  await otherSite();
  await yesterday();
  await ordinaryRole();
  if (isCluster) await nodes();
  assert.deepEqual(problems, []);
} catch (error) {
  console.error(problems, await page.locator("body").innerText());
  throw error;
} finally {
  await browser.close();
}
