// The first page: the state of the cluster, and the history of its metrics.
import {plot, seriesColor} from "./charts.js";
import {query} from "./client.js";
import {fill, h} from "./dom.js";
import {age, bytes, count, groupBy, number, seconds, sum} from "./format.js";
import {chooseRange, isRecentRange, paced, rangePicker} from "./pickers.js";
import {empty, tiles} from "./widgets.js";

const total = values => values.reduce((a, b) => a + b, 0),
  worst = values => Math.max(...values);
// The title, the format, and how the latest values of the nodes combine.
const kMetrics = {
  statements_per_second: ["Statements per second", number, total],
  latency_p99_seconds: ["Latency, 99th percentile", seconds, worst],
  cpu_usage: ["CPU, in cores", number, total],
  commits_per_second: ["Commits per second", number, total],
  latency_p50_seconds: ["Latency, median", seconds, worst],
  memory_bytes: ["Memory", bytes, total],
  connections: ["Connections", number, total],
  replication_lag_seconds: ["Replication lag", seconds, worst],
  disk_used_bytes: ["Disk space used", bytes, total],
  errors_per_second: ["Errors per second", number, total],
  disk_free_bytes: ["Disk space free", bytes, total],
};
const kPoints = 240,
  kMinSeconds = 60;

async function summary() {
  const [nodes, groups] = await Promise.all([query("nodes"), query("groups")]);
  const live = nodes.filter(node => node.connected).length,
    blocked = sum(nodes, "sessions_blocked");
  const used = groups.filter(group => group.state != "vacant"),
    isDown = used.some(group => group.state == "down");
  const tolerance = used.length ? Math.min(...used.map(group => group.fault_tolerance)) : 0;
  const backup = nodes.find(node => node.last_backup_age != null)?.last_backup_age;
  const link = (page, text) => h("a", {href: `#/${page}`}, text);
  return tiles(
    ["Nodes", `${live} of ${nodes.length}`, link("nodes", "connected"), live < nodes.length && "bad"],
    [
      "Fault tolerance",
      isDown ? "Down" : count(tolerance, "node"),
      link("shards", used.length ? `weakest of ${count(used.length, "group")}` : "a standalone server"),
      isDown ? "bad" : !tolerance && nodes.length > 1 && "warn",
    ],
    [
      "Sessions",
      number(sum(nodes, "sessions")),
      link("sessions", `${number(blocked)} waiting for a lock`),
      blocked && "warn",
    ],
    ["Data on disk", bytes(sum(nodes, "data_bytes")), link("databases", "all replicas and logs")],
    [
      "Last backup",
      backup == null ? "None" : age(backup),
      link("backups", "manual or scheduled"),
      backup > 2 * 86400 && "bad",
    ],
  );
}

function history(view) {
  const grid = h("div.plots"),
    legend = h("div.legend"),
    plots = {};
  const samples = (from, to) =>
    query("metric_history", from, to, Math.ceil((to - from) / kPoints), Object.keys(kMetrics).join());
  const load = paced(async (from, to) => {
    let rows = await samples(from, to);
    // The history of a young cluster would be a sliver at the end of the range.
    const start = rows.reduce((first, {x}) => Math.min(first, x), to - kMinSeconds);
    if (rows.length && isRecentRange() && start > (from + to) / 2) rows = await samples((from = start), to);
    if (!rows.length)
      return empty("No samples in this time range", "A node records its first sample shortly after it starts.");
    const nodes = [...groupBy(rows, "node").keys()].sort((a, b) => a - b),
      byMetric = groupBy(rows, "metric");
    fill(
      legend,
      nodes.map((node, i) => h("span", h("i", {style: {background: seriesColor(i)}}), `node ${node}`)),
      h("span.hint", "Drag over a plot to zoom in. The Statements page then shows the same range."),
    );
    for (const [metric, [label, format, combine]] of Object.entries(kMetrics)) {
      if (!plots[metric]) {
        const box = await plot({
          label,
          format,
          signal: view.controller.signal,
          onSelect: range => chooseRange(view, range),
        });
        plots[metric] = {
          box,
          latest: h("strong", {title: combine == total ? "Latest sum of all nodes" : "Latest maximum of all nodes"}),
        };
        grid.append(h("section.card", h("header", h("h2", label), plots[metric].latest), box));
      }
      const series = [...groupBy(byMetric.get(metric) ?? [], "node")].map(([node, points]) => ({
        label: `node ${node}`,
        color: seriesColor(nodes.indexOf(node)),
        points,
      }));
      // A node that has stopped reporting does not count.
      const ends = series.map(({points}) => points.at(-1)),
        last = worst(ends.map(({x}) => x));
      const current = ends.filter(({x}) => last - x <= Math.max(90, (2 * (to - from)) / kPoints)).map(({y}) => y);
      fill(plots[metric].latest, format(current.length ? combine(current) : null));
      plots[metric].box.show(series, from, to);
    }
    return [legend, grid];
  });
  return view.live(load, "The history of metrics needs membership in pg_monitor.");
}

export function overview(view) {
  view.tools(rangePicker(view));
  return [view.live(summary), history(view)];
}
