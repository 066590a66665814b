// A job queue with a partition for each queue, which a function makes and attaches.
import assert from "node:assert/strict";
import PgBoss from "pg-boss";
import { url } from "./support.js";

const boss = await new PgBoss({ connectionString: url, supervise: false, schedule: false }).start();
await boss.createQueue("dead");
await boss.createQueue("mail", { deadLetter: "dead", retryLimit: 0 });
await boss.createQueue("once", { policy: "short" });
for (let number = 0; number < 20; number++) await boss.send("mail", { number });
assert.ok(await boss.send("once", {}));
assert.equal(await boss.send("once", {}), null);

const batches = await Promise.all([1, 2, 3, 4].map(() => boss.fetch("mail", { batchSize: 5 })));
const [failed, ...others] = batches.flat();
assert.equal(new Set(batches.flat().map((job) => job.id)).size, 20);
await boss.complete("mail", others.map((job) => job.id));
await boss.fail("mail", failed.id);
assert.equal((await boss.getJobById("mail", others[0].id)).state, "completed");
assert.deepEqual((await boss.fetch("dead")).map((job) => job.data), [failed.data]);

await boss.maintain();
await boss.purgeQueue("once");
await boss.deleteQueue("once");
assert.deepEqual((await boss.getQueues()).map((queue) => queue.name).sort(), ["dead", "mail"]);
process.exit();
