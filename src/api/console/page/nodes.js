// The members of the cluster, with draining and removal.
import {command, query, server} from "./client.js";
import {h} from "./dom.js";
import {bytes, count, number, seconds} from "./format.js";
import {jobTable} from "./jobs.js";
import {
  actions,
  badge,
  button,
  card,
  column,
  confirm,
  drawer,
  empty,
  figure,
  meter,
  note,
  table,
  toast,
} from "./widgets.js";

const kOperations = /node|drain|leader|snapshot/i;

// Starts the removal, and returns when the server has accepted it. The statement itself runs until the node has left.
async function startRemoval(view, node) {
  let hasEnded = false,
    isAccepted = false;
  const removal = command("remove_node", node).finally(() => (hasEnded = true));
  removal.then(
    () => (toast(`Node ${node} has left the cluster. Stop it, and delete its data directory.`), view.refresh()),
    error => isAccepted && toast(`Stopped waiting for the removal of node ${node}: ${error.message}`, "bad"),
  );
  while (!hasEnded) {
    await Promise.race([removal, new Promise(resolve => setTimeout(resolve, 500))]);
    const members = await query("nodes").catch(() => []);
    isAccepted = !hasEnded && members.some(each => each.node == node && each.state == "decommissioning");
    if (isAccepted) return;
  }
  await removal;
}

function nodeButtons(view, {node, state, role, is_self}) {
  if (!server.isSuperuser || role == "standalone" || role == "leaving") return null;
  const thenRefresh = work => async () => (await work(), view.refresh());
  const drain = () =>
    confirm(
      {
        title: `Drain node ${node}?`,
        action: "Drain",
        look: "primary",
        text: h(
          "p",
          "The node transfers its leaderships and rejects new clients. " +
            "It ends each session as soon as that session has no open transaction. " +
            "Superusers are exempt. Resume undoes this.",
        ),
      },
      thenRefresh(() => command("drain_node", node)),
    );
  const remove = () =>
    confirm(
      {
        title: `Remove node ${node} permanently?`,
        action: "Remove",
        word: `node ${node}`,
        text: [
          h(
            "p",
            "The node drains, its replicas move to other nodes, and then it leaves the cluster. " +
              "It cannot rejoin, and its number cannot be used again. Keep it running until it has left. " +
              "The removal continues if you close this page.",
          ),
          is_self && note("This node serves the console, which will stop working. Watch the end on another node."),
        ],
      },
      thenRefresh(() => startRemoval(view, node)),
    );
  const resume = thenRefresh(() => command("resume_node", node));
  if (state == "decommissioning") return button("Cancel the removal", resume, "small");
  return [
    state == "active" && button("Drain", drain, "small"),
    state == "draining" && button("Resume", resume, "small"),
    button("Remove", remove, "small.risky"),
  ];
}

function addNode() {
  confirm(
    {
      title: "Add a node",
      action: "Create a token",
      look: "primary",
      text: h(
        "p",
        "A new node needs a token, which admits one node within an hour. The token gives access to all data.",
      ),
    },
    async () => {
      const members = await query("nodes"),
        [{token}] = await command("join_token");
      const addresses = members
        .filter(node => node.connected && node.address)
        .slice(0, 3)
        .map(node => node.address);
      // In a cluster on one machine, the node needs its own ports. These continue those of `aerolith demo`.
      const isLocal = addresses.every(address => /^(127\.|localhost:)/.test(address));
      const port = Math.max(...members.map(node => node.address?.split(":").at(-1) ?? 0)) + 1;
      const options = [
        "--data-dir NEW_DIRECTORY",
        `--join ${addresses}`,
        isLocal && `--port ${port - 100} --http-port ${port + 3900}`,
        isLocal && `--peer-listen 127.0.0.1:${port} --advertise 127.0.0.1:${port}`,
      ];
      const start = `AEROLITH_TOKEN=${token} \\\naerolith start ${options.filter(Boolean).join(" \\\n  ")}`;
      drawer(
        "Add a node",
        card("Run this command on the new node", h("pre", start)),
        note("The token cannot be shown again. The node appears in the list when it has joined."),
      );
    },
  );
}

const usage = (used, limit, label) =>
  used == null ? "–" : h("div", {title: `${bytes(used)} of ${bytes(limit)} used`}, meter(used, limit, label, true));

export function nodes(view) {
  const memberTable = members =>
    table(members, [
      column("Node", "node", (node, {address, labels, is_self}) => [
        h("strong", `node ${node}`),
        is_self && h("span.faint", " (this one)"),
        h("small", [address, labels].filter(Boolean).join(" · ")),
      ]),
      column("State", "state", (state, {connected, replicas}) =>
        [
          connected || badge("unreachable"),
          (connected || state != "active") && badge(state),
          state == "decommissioning" && h("small", `${count(replicas, "replica")} left`),
        ].filter(each => each !== true),
      ),
      column("Role", "role", (role, {is_leader}) => (is_leader && role != "standalone" ? badge("leader") : role)),
      figure("Uptime", "uptime", seconds),
      figure("Sessions", "sessions"),
      figure("Groups led", "groups_led", (led, {groups}) =>
        led == null ? "–" : `${number(led)} of ${number(groups)}`,
      ),
      figure("Unapplied", "entries_unapplied"),
      figure("Data", "data_bytes", bytes),
      figure("Memory", "memory_bytes", (used, node) => usage(used, node.memory_limit_bytes, bytes(used))),
      figure("Disk", "disk_used_bytes", (used, {disk_bytes: size}) => usage(used, size, `${bytes(size - used)} free`)),
      actions(node => nodeButtons(view, node)),
    ]);
  const add = button("Add a node", addNode, "", {hidden: true});
  const list = view.live(async () => {
    const members = await query("nodes");
    add.hidden = !server.isSuperuser || members[0].role == "standalone";
    return [
      memberTable(members),
      server.isSuperuser &&
        members.length == 3 &&
        h("div.legend", "A cluster cannot shrink below three nodes. To replace one of them, add the new node first."),
    ];
  });
  const operations = view.live(async () =>
    jobTable(
      view,
      (await query("jobs")).filter(job => kOperations.test(job.kind)),
      empty("No recent operations", "Nodes that join, drain or are removed appear here with their progress."),
    ),
  );
  return [
    !server.isSuperuser && note("Only superusers can drain and remove nodes in the console."),
    card("Members", list, add),
    card("Cluster operations", operations),
  ];
}
