// The members of the cluster, with draining and removal.
import {query, server} from "./client.js";
import {h} from "./dom.js";
import {bytes, count, number, seconds} from "./format.js";
import {jobTable} from "./jobs.js";
import {actions, badge, button, card, column, confirm, empty, figure, meter, note, table, toast} from "./widgets.js";

const kOperations = /node|drain|leader|snapshot/i;

// Starts the removal, and returns when the server has accepted it. The statement itself runs until the node has left.
async function startRemoval(view, node) {
  let hasEnded = false, isAccepted = false;
  const removal = query("remove_node", node).finally(() => hasEnded = true);
  removal.then(() => (toast(`Node ${node} has left the cluster. Stop it, and delete its data directory.`), view.refresh()),
    error => isAccepted && toast(`Stopped waiting for the removal of node ${node}: ${error.message}`, "bad"));
  while (!hasEnded) {
    await Promise.race([removal, new Promise(resolve => setTimeout(resolve, 500))]);
    isAccepted = !hasEnded && (await query("nodes")).some(each => each.node == node && each.state == "decommissioning");
    if (isAccepted) return;
  }
  await removal;
}

function nodeButtons(view, {node, state, role, is_self}) {
  if (!server.isSuperuser || role == "standalone" || role == "leaving") return null;
  const thenRefresh = work => async () => (await work(), view.refresh());
  const drain = () => confirm({title: `Drain node ${node}?`, action: "Drain", look: "primary", text: h("p",
    "The node transfers its leadership and rejects new clients, except superusers. Existing sessions continue. Resume undoes this.",
  )}, thenRefresh(() => query("drain_node", node)));
  const remove = () => confirm({title: `Remove node ${node} permanently?`, action: "Remove", word: `node ${node}`, text: [
    h("p", "The node drains, its replicas move to other nodes, and then it leaves the cluster. It cannot rejoin, and its " +
           "number cannot be used again. Keep it running until it has left. The removal continues if you close this page."),
    is_self && note("This node serves the console, which will stop working. Use the console of another node to see the end."),
  ]}, thenRefresh(() => startRemoval(view, node)));
  const resume = thenRefresh(() => query("resume_node", node));
  if (state == "decommissioning") return button("Cancel the removal", resume, "small");
  return [state == "active" && button("Drain", drain, "small"), state == "draining" && button("Resume", resume, "small"),
    button("Remove", remove, "small.risky")];
}

const usage = (used, limit) => used == null ? "–" : meter(used, limit, `${bytes(used)} of ${bytes(limit)}`, true);

export function nodes(view) {
  const list = view.live(async () => table(await query("nodes"), [
    column("Node", "node", (node, {address, labels, is_self}) =>
      [h("strong", `node ${node}`), is_self && h("span.faint", " (this one)"), h("small", [address, labels].filter(Boolean).join(" · "))]),
    column("State", "state", (state, {connected, replicas}) => [
      connected || badge("unreachable"), (connected || state != "active") && badge(state),
      state == "decommissioning" && h("small", `${count(replicas, "replica")} left`)].filter(each => each !== true)),
    column("Role", "role", (role, {is_leader}) => is_leader && role != "standalone" ? badge("leader") : role),
    figure("Uptime", "uptime", seconds), figure("Sessions", "sessions"),
    figure("Groups led", "groups_led", (led, {groups}) => led == null ? "–" : `${number(led)} of ${number(groups)}`),
    figure("Unapplied", "entries_unapplied"), figure("Data", "data_bytes", bytes),
    figure("Memory", "memory_bytes", (used, node) => usage(used, node.memory_limit_bytes)),
    figure("Disk", "disk_used_bytes", (used, node) => usage(used, node.disk_bytes)),
    actions(node => nodeButtons(view, node))]));
  const operations = view.live(async () => jobTable(view, (await query("jobs")).filter(job => kOperations.test(job.kind)),
    empty("No recent operations", "Nodes that join, drain or are removed appear here with their progress.")));
  return [!server.isSuperuser && note("Only superusers can drain and remove nodes in the console."),
    card("Members", list), card("Cluster operations", operations)];
}
