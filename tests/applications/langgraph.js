// Checkpoints of a graph, and a store of documents that is searched by GIN and full text.
import assert from "node:assert/strict";
import { Annotation, START, StateGraph } from "@langchain/langgraph";
import { PostgresSaver } from "@langchain/langgraph-checkpoint-postgres";
import { PostgresStore } from "@langchain/langgraph-checkpoint-postgres/store";
import { url } from "./support.js";

const checkpointer = PostgresSaver.fromConnString(url);
await checkpointer.setup();
const state = Annotation.Root({ sum: Annotation({ reducer: (a, b) => a + b, default: () => 0 }) });
const graph = new StateGraph(state).addNode("add", () => ({ sum: 1 })).addEdge(START, "add").compile({ checkpointer });
const thread = { configurable: { thread_id: "one" } };
await graph.invoke({ sum: 10 }, thread);
assert.deepEqual(await graph.invoke({ sum: 100 }, thread), { sum: 112 });
await checkpointer.deleteThread("one");
assert.equal(await checkpointer.getTuple(thread), undefined);

const store = PostgresStore.fromConnString(url);
await store.setup();
await store.put(["notes"], "cats", { kind: "pet", text: "Cats are sleeping" });
await store.put(["notes"], "oaks", { kind: "tree", text: "Oaks are growing" });
const found = async (options) => (await store.search(["notes"], options)).map((item) => item.key);
assert.deepEqual(await found({ filter: { kind: "tree" } }), ["oaks"]);
assert.deepEqual(await found({ query: "sleep", mode: "text" }), ["cats"]);
process.exit();
