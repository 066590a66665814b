// A job queue written in PL/pgSQL: migrations, keys that replace jobs, queues, retries.
import assert from "node:assert/strict";
import { makeWorkerUtils, runOnce } from "graphile-worker";
import { sql, url } from "./support.js";

const options = { connectionString: url };
const utilities = await makeWorkerUtils(options);
await utilities.migrate();
for (let number = 0; number < 40; number++) {
  const queueName = number % 2 ? "odd" : undefined;
  await utilities.addJob("count", { number }, { jobKey: `key ${number % 30}`, queueName });
}
await utilities.addJob("fail", {});

const done = [];
const taskList = { count: ({ number }) => void done.push(number), fail: () => assert.fail("wanted") };
await runOnce({ ...options, concurrency: 4, taskList });
assert.deepEqual(done.sort((a, b) => a - b), Array.from({ length: 30 }, (_, at) => at + 10));
await utilities.release();
assert.deepEqual(await sql("SELECT task_identifier FROM graphile_worker.jobs WHERE attempts = 1"), [
  { task_identifier: "fail" },
]);
process.exit();
