// The most expensive statements of a time range or since the nodes started, with their plans.
import {plot, seriesColor} from "./charts.js";
import {query, server, tab} from "./client.js";
import {h} from "./dom.js";
import {openInEditor} from "./editor.js";
import {millis, number, time} from "./format.js";
import {paced, rangePicker, timeRange} from "./pickers.js";
import {
  button,
  card,
  code,
  column,
  drawer,
  empty,
  facts,
  figure,
  live,
  meter,
  note,
  searchBox,
  segments,
  table,
} from "./widgets.js";

const kOrders = {total_ms: "Total time", max_ms: "Slowest", mean_ms: "Mean time", calls: "Calls"};
const kBars = 120;

function showStatement(statement) {
  const [from, to] = timeRange(),
    controller = new AbortController();
  const key = [from, to, statement.queryid, statement.database, statement.role];
  async function plans() {
    const rows = await query("statement_plans", ...key);
    if (!rows.length)
      return empty("No plan was recorded in this time range", "Open the statement in the editor, and choose Explain.");
    const period = (first, last) => (first == last ? time(last) : `${time(first)} to ${time(last)}`);
    return rows.map(({plan, first, last, max_ms}) =>
      h(
        "div.recorded",
        note(`Recorded ${period(first, last)} · slowest execution ${millis(max_ms)}`),
        h("pre.plan", plan),
      ),
    );
  }
  async function timeline() {
    const points = await query("statement_timeline", ...key, Math.ceil((to - from) / kBars));
    if (!points.length) return empty("No executions were recorded in this time range");
    const box = await plot({label: "Slowest execution", format: millis, signal: controller.signal, type: "bar"});
    return box.show([{label: "slowest", color: seriesColor(0), points}], from, to);
  }
  // The console never explains the text itself: planning can call functions of the statement's author.
  drawer(
    "Statement",
    facts({
      Database: statement.database,
      Role: statement.role,
      Calls: number(statement.calls),
      Rows: number(statement.rows),
      "Total time": millis(statement.total_ms),
      "Mean time": millis(statement.mean_ms),
      Slowest: millis(statement.max_ms),
      ...(statement.slowest_at && {"Slowest recorded": time(statement.slowest_at)}),
    }),
    card(
      "Text",
      h("pre", statement.query),
      button("Open in the editor", () => openInEditor(statement.query, statement.database), "small"),
    ),
    card("Plans", live(plans)),
    card("Slowest execution over time", live(timeline)),
  ).addEventListener("close", () => controller.abort());
}

export function statements(view) {
  const source = tab.statementSource ?? "history";
  let order = "total_ms",
    search = "",
    load;
  function prepare() {
    load =
      source == "history"
        ? paced((from, to) => query("statement_history", from, to, order, search))
        : () => query("statements", order, search);
  }
  prepare();
  const list = view.live(async () => {
    const rows = await load(),
      top = Math.max(...rows.map(row => row[order]));
    const measure = (title, key, format) =>
      figure(title, key, value => (key == order ? meter(value, top, format(value)) : format(value)));
    return [
      table(
        rows,
        [
          column("Statement", "query", code, "wide"),
          column("Database", "database"),
          column("Role", "role"),
          measure("Calls", "calls", number),
          measure("Total time", "total_ms", millis),
          measure("Mean", "mean_ms", millis),
          measure("Slowest", "max_ms", millis),
          figure("Rows", "rows"),
        ],
        {
          isSortable: false,
          onOpen: showStatement,
          otherwise: empty(
            "No statements",
            source == "history"
              ? "The history has the top statements of each interval. A statement appears within five seconds."
              : "No recorded statement matches.",
          ),
        },
      ),
      source == "history" &&
        rows.length > 0 &&
        h(
          "div.legend",
          "The totals include only the intervals in which a statement was among the top ones of its node.",
        ),
    ];
  });
  const update = () => (prepare(), list.refresh());
  view.tools(
    segments(
      {history: "History", start: "Since start"},
      source,
      value => ((tab.statementSource = value), view.reload()),
    ),
    source == "history" && rangePicker(view),
  );
  return [
    !server.seesAll && note("You see the statements only of your own role. Members of pg_monitor see all of them."),
    card(
      "Top 100 statements",
      list,
      searchBox("Filter statements", text => ((search = text), update())),
      segments(kOrders, order, value => ((order = value), update())),
    ),
  ];
}
