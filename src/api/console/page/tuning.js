// The index advice of a database, the statements whose plan has changed, and the pinned plans.
import {queryIn, server, tab} from "./client.js";
import {h} from "./dom.js";
import {openInEditor} from "./editor.js";
import {bytes, millis, time} from "./format.js";
import {databasePicker} from "./pickers.js";
import {
  actions,
  badge,
  button,
  card,
  code,
  column,
  drawer,
  empty,
  facts,
  figure,
  live,
  note,
  table,
} from "./widgets.js";

// Commands open in the editor, so that the user reads them before they run.
const proposal = (label, sql) => button(label, () => openInEditor(sql, tab.database), "small");

async function advice() {
  return table(
    await queryIn(tab.database, "index_advice"),
    [
      column("Command", "command", (command, {reason}) => [code(command), h("div.legend", reason)], "wide"),
      figure("Time saved", "saved_ms", millis),
      figure("Size", "bytes", bytes),
      actions(({command}) => proposal("Open in the editor", command)),
    ],
    {otherwise: empty("No advice", "No recorded statement lacks an index, and no index is unused.", "check")},
  );
}

function showPlans({query, queryid, role}) {
  const planCard = plan =>
    card(
      plan.is_current ? "Current plan" : "Earlier plan",
      [
        facts({
          Calls: plan.calls,
          "Mean time": millis(plan.mean_ms),
          "First used": time(plan.first_used),
          "Last used": time(plan.last_used),
        }),
        h("pre.plan", plan.plan),
      ],
      plan.is_pinned
        ? badge("pinned", "good")
        : plan.hints && proposal("Pin", `SELECT aerolith.pin_plan(${BigInt(queryid)}, ${BigInt(plan.planid)});`),
    );
  drawer(
    "Plans",
    card("Text", h("pre", query)),
    live(async () => (await queryIn(tab.database, "plans_of_statement", queryid, role)).map(planCard)),
  );
}

async function changes() {
  const verdict = slowdown => (slowdown ? badge(`${slowdown.toFixed(1)} times slower`, "bad") : "–");
  return table(
    await queryIn(tab.database, "plan_changes"),
    [
      column("Statement", "query", code, "wide"),
      column("Role", "role"),
      figure("Plans", "plans"),
      column("Changed", "changed", time),
      figure("Mean", "mean_ms", millis),
      column("Regression", "slowdown", verdict),
    ],
    {onOpen: showPlans, otherwise: empty("No plan has changed", "Each recorded statement has had one plan.", "check")},
  );
}

async function pins() {
  return table(
    await queryIn(tab.database, "pinned_plans"),
    [
      column("Query ID", "queryid"),
      column("Hints", "hints", code, "wide"),
      column("Pinned", "pinned_at", time),
      column("By", "is_automatic", isAutomatic => (isAutomatic ? "the server" : "a user")),
      actions(({queryid}) => proposal("Unpin", `SELECT aerolith.unpin_plan(${BigInt(queryid)});`)),
    ],
    {otherwise: empty("No pinned plans")},
  );
}

export function tuning(view) {
  view.tools(databasePicker(() => view.reload()));
  // These read the whole history, so they do not refresh automatically.
  return [
    !server.seesAll && note("You see the statements only of your own role. Members of pg_monitor see all of them."),
    card("Index advice", live(advice)),
    card("Plan changes", live(changes)),
    card("Pinned plans", live(pins)),
  ];
}
