// The client of graphql.sh. It starts PostGraphile, checks that both servers return the same data, and lets them take
// turns. The CPU time of the other side is that of PostGraphile and PostgreSQL together.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import http from "node:http";

const [ourPort, ourPid, executable, theirPort, postgresPid, option] = process.argv.slice(2);
const [seconds, rounds] = option == "--short" ? [1, 3] : [5, 5];
const kClients = 4, kTicksPerSecond = Number(execFileSync("getconf", ["CLK_TCK"]));

const postgraphile = spawn(executable, ["--host", "127.0.0.1", "--port", theirPort, "--disable-query-log", "--disable-graphiql"],
  { env: { ...process.env, NODE_ENV: "production" }, stdio: ["ignore", "pipe", "inherit"] });
process.on("exit", () => postgraphile.kill());
await once(postgraphile.stdout, "data");

const ours = { port: ourPort, path: "/api/v1/graphql", auth: "reader:reader", pids: [ourPid],
  names: { one: "author_by_pk", all: "author", books: "book", reviews: "review" } };
const theirs = { port: theirPort, path: "/graphql", pids: [postgraphile.pid, postgresPid],
  names: { one: "authorById", all: "allAuthors", books: "booksByAuthorId", reviews: "reviewsByBookId" } };
const author = ({ books, reviews }) =>
  `{ id name books: ${books}(first: 5) { nodes { title reviews: ${reviews}(first: 3) { nodes { stars body } } } } }`;
const cases = [
  ["1 author, 5 books, 15 reviews", 1000, (names) => `${names.one}(id: $n) ${author(names)}`],
  ["10 authors, 50 books, 150 reviews", 50, (names) => `${names.all}(first: 10, offset: $n) { nodes ${author(names)} }`],
];

const agent = new http.Agent({ keepAlive: true });
function post({ port, path, auth, names }, field, n) {
  const options = { host: "127.0.0.1", port, path, auth, agent, method: "POST", headers: { "content-type": "application/json" } };
  return new Promise((resolve, reject) => {
    http.request(options, (response) => {
      let text = "";
      response.on("data", (chunk) => (text += chunk));
      response.on("end", () => (response.statusCode == 200 && !text.includes('"errors"') ? resolve(text) : reject(text)));
    }).end(JSON.stringify({ query: `query ($n: Int!) { result: ${field(names)} }`, variables: { n } }));
  });
}

// Returns the CPU time of processes and of their running and finished children.
function cpuMicroseconds(pids) {
  const all = execFileSync("ps", ["-o", "pid=", "-p", pids.join(), "--ppid", pids.join()]).toString().match(/\d+/g);
  const ticks = all.flatMap((pid) => readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1].split(" ").slice(11, 15));
  return (ticks.reduce((sum, each) => sum + Number(each), 0) * 1e6) / kTicksPerSecond;
}

async function measure(server, field, range, duration) {
  const before = cpuMicroseconds(server.pids), end = Date.now() + 1000 * duration;
  let count = 0;
  await Promise.all(Array.from({ length: kClients }, async () => {
    while (Date.now() < end) await post(server, field, count++ % range);
  }));
  return { rate: Math.round(count / duration), cpu: Math.round((cpuMicroseconds(server.pids) - before) / count) };
}

for (const [name, range, field] of cases) {
  assert.deepEqual(JSON.parse(await post(ours, field, 7)), JSON.parse(await post(theirs, field, 7)));
  await measure(theirs, field, range, 5 * seconds); // for the JIT compiler
  const results = [];
  for (let round = 0; round < rounds; round++)
    results.push([await measure(ours, field, range, seconds), await measure(theirs, field, range, seconds)]);
  const [our, their] = results.sort(([a, b], [c, d]) => b.cpu / a.cpu - d.cpu / c.cpu)[rounds >> 1];
  console.log(`${name}: ${(their.cpu / our.cpu).toFixed(1)} x by CPU (${our.cpu} and ${their.cpu} us), ` +
    `${(our.rate / their.rate).toFixed(1)} x by rate (${our.rate} and ${their.rate} per second)`);
}
process.exit();
