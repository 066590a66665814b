// The Raft groups with their fault tolerance, and a heat map of the shards.
import {query, queryIn, tab} from "./client.js";
import {h} from "./dom.js";
import {bytes, count, groupBy, number, sum} from "./format.js";
import {databasePicker} from "./pickers.js";
import {badge, card, column, drawer, empty, facts, figure, note, segments, table} from "./widgets.js";

const kMeasures = {bytes: ["Size", bytes], writes: ["Writes per second", number]};
const kMaxCells = 3000;
const mark = look => h(`i.replica.${look}`, {title: look, role: "img", ariaLabel: look});
const legend = (...looks) =>
  h(
    "div.legend",
    looks.map(look => h("span", mark(look), look)),
  );

function replicaMark(group, node) {
  if (!group.voters.includes(node)) return group.planned_voters.includes(node) ? mark("planned") : "";
  return mark(!group.live_voters.includes(node) ? "unavailable" : node == group.leader ? "leader" : "voter");
}

async function groups() {
  const [rows, nodes] = await Promise.all([query("groups"), query("nodes")]);
  if (!rows.length)
    return empty("This server is not part of a cluster", "It has one copy of the data, and tolerates no failure.");
  return [
    table(rows, [
      column("Group", "id", id => (id == 1 ? "1 (system)" : String(id))),
      column("State", "state", state => badge(state)),
      column("Tolerates", "fault_tolerance", failures =>
        failures == null ? "–" : badge(count(failures, "failure"), failures ? "" : "warn"),
      ),
      ...nodes.map(({node}) => column(`node ${node}`, null, (_, group) => replicaMark(group, node), "center")),
    ]),
    legend("leader", "voter", "planned", "unavailable"),
  ];
}

const showShard = shard =>
  drawer(
    `Shard ${shard.id}`,
    facts({
      "Begins in": shard.relation,
      Group: shard.group,
      Leader: shard.leader && `node ${shard.leader}`,
      Size: bytes(shard.bytes),
      "Writes per second": number(shard.writes),
    }),
    card("Keys", h("pre", `from ${shard.start_key ?? "(hidden)"}\nto   ${shard.end_key ?? "(the end, or hidden)"}`)),
  );

async function heatMap(measure) {
  const [all, loads] = await Promise.all([
    queryIn(tab.database, "shards"),
    measure == "writes" ? query("shard_load") : [],
  ]);
  const writes = new Map(loads.map(load => [load.id, load.writes])),
    [, format] = kMeasures[measure];
  if (measure == "writes" && !loads.length)
    return empty("No shard reports its load", "Only the shards of commit groups are sampled.");
  for (const shard of all) shard.writes = writes.get(shard.id);
  const hottest = [...all].sort((a, b) => (b[measure] ?? 0) - (a[measure] ?? 0)),
    top = hottest[0]?.[measure] || 0;
  const shown = new Set(hottest.slice(0, kMaxCells));
  function cell(shard) {
    const heat = top && (shard[measure] ?? 0) / top,
      title = `Shard ${shard.id}, group ${shard.group}: ${format(shard[measure])}`;
    return h(
      `button.${heat > 0.55 ? "hot" : ""}.${shard.leader ? "" : "down"}`,
      {title, ariaLabel: title, style: {"--heat": `${Math.round(100 * heat)}%`}, onclick: () => showShard(shard)},
      String(shard.group),
    );
  }
  const rows = [...groupBy(all, "relation")].map(([relation, shards]) => ({
    relation,
    shards,
    total: sum(shards, measure),
  }));
  return [
    table(
      rows.sort((a, b) => b.total - a.total),
      [
        column("First table or index", "relation", name => name ?? h("span.faint", "other data")),
        figure("Total", "total", format),
        column(
          "Shards in key order, with the number of their group",
          null,
          (_, {shards}) => h("div.heat", shards.filter(shard => shown.has(shard)).map(cell)),
          "wide",
        ),
      ],
    ),
    h(
      "div.legend",
      h("span", "0", h("i.ramp"), format(top)),
      h("span.hint", "A shard can continue into further tables. Other data includes the catalog and other databases."),
    ),
    all.length > kMaxCells && note(`The ${number(all.length - kMaxCells)} coldest shards are not drawn.`),
  ];
}

async function placement() {
  return table(
    await queryIn(tab.database, "placement"),
    [
      column("Table or index", "relation"),
      figure("Replicas", "replicas"),
      column("Placement", "placement", text => text || "–"),
      column(
        "Stored on",
        "holders",
        holders =>
          holders.map(([node, state]) =>
            badge(`node ${node}${state == "complete" ? "" : `: ${state}`}`, state == "complete" ? "" : "warn"),
          ),
        "wide",
      ),
    ],
    {
      otherwise: empty(
        "No table has its own placement",
        "Tables with the parameter replicas or placement appear here.",
      ),
    },
  );
}

export function shards(view) {
  let measure = "bytes";
  const map = view.live(() => heatMap(measure));
  const choices = Object.fromEntries(Object.entries(kMeasures).map(([key, [label]]) => [key, label]));
  view.tools(databasePicker(view.reload));
  return [
    card("Raft groups", view.live(groups)),
    card(
      "Heat map of shards",
      map,
      segments(choices, measure, value => ((measure = value), map.refresh())),
    ),
    card("Placement", view.live(placement)),
  ];
}
