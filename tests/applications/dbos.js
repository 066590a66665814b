// Durable workflows: steps, a queue, messages and events, which triggers announce.
import assert from "node:assert/strict";
import { DBOS } from "@dbos-inc/dbos-sdk";
import { url } from "./support.js";

let steps = 0;
const order = DBOS.registerWorkflow(
  async (price) => {
    const total = await DBOS.runStep(async () => (steps++, price * 2), { name: "total" });
    await DBOS.setEvent("total", total);
    return `${await DBOS.recv("payment", 30)} ${total}`;
  },
  { name: "order" },
);
const square = DBOS.registerWorkflow(async (number) => number * number, { name: "square" });
DBOS.setConfig({ name: "shop", systemDatabaseUrl: url, runAdminServer: false, logLevel: "error" });
await DBOS.launch();

const first = await DBOS.startWorkflow(order, { workflowID: "first" })(21);
assert.equal(await DBOS.getEvent("first", "total", 30), 42);
await DBOS.send("first", "paid", "payment");
assert.equal(await first.getResult(), "paid 42");
assert.equal(await (await DBOS.startWorkflow(order, { workflowID: "first" })(21)).getResult(), "paid 42");
assert.equal(steps, 1);

await DBOS.registerQueue("squares", { concurrency: 2 });
const queued = await Promise.all([1, 2, 3].map((n) => DBOS.startWorkflow(square, { queueName: "squares" })(n)));
assert.deepEqual(await Promise.all(queued.map((each) => each.getResult())), [1, 4, 9]);
assert.equal((await DBOS.listWorkflows({ status: "SUCCESS" })).length, 4);
await DBOS.shutdown();
process.exit();
