import {action, addHeadings, byId, element, request} from "./common.js";
import {showPlan} from "./plan.js";

const kMaxRows = 1000, kMaxCellLength = 2000;
const editor = byId("statement");
const addCard = () => element(byId("results"), "section", "", {className: "card"});

function showResult({columns, rows, command, truncated}) {
  const card = addCard();
  element(card, "h2", truncated ? `${command} (only the first ${rows.length} rows are shown)` : command);
  if (!columns?.length) return;
  const table = element(card, "table", "", {className: "rows"});
  addHeadings(table, columns.map(column => column.name));
  for (const cells of rows) {
    const row = table.insertRow();
    for (const cell of cells) {
      if (cell === null) element(row, "td", "null", {className: "null"});
      else element(row, "td", cell.length > kMaxCellLength ? cell.slice(0, kMaxCellLength) + "\u2026" : cell);
    }
  }
}

// Moves the caret to an error that is `bytes` bytes after the character at `start`.
function pointAt(start, bytes) {
  const before = new TextDecoder().decode(new TextEncoder().encode(editor.value.slice(start)).slice(0, bytes));
  editor.focus();
  editor.setSelectionRange(start + before.length, start + before.length);
  const lines = editor.value.slice(0, editor.selectionStart).split("\n");
  return `Failed at line ${lines.length}, column ${lines.at(-1).length + 1}`;
}

function setRunning(isRunning) {
  for (const id of ["run", "explain", "analyze"]) byId(id).disabled = isRunning;
  byId("cancel").disabled = !isRunning;
}

async function run(explain = "") {
  const selection = editor.value.slice(editor.selectionStart, editor.selectionEnd);
  const start = selection ? editor.selectionStart : 0, began = performance.now();
  // The server cancels a statement when its connection closes.
  const controller = new AbortController();
  byId("cancel").onclick = () => controller.abort();
  byId("results").replaceChildren();
  byId("outcome").textContent = "Running\u2026";
  setRunning(true);
  try {
    // With parameters the server accepts only one statement, so EXPLAIN cannot be followed by one that runs.
    const body = {sql: explain + (selection || editor.value), max_rows: kMaxRows, ...explain && {parameters: []}};
    const {results, notices} = await request("sql", body, controller.signal);
    byId("outcome").textContent = `${Math.round(performance.now() - began)} ms`;
    if (notices.length) element(addCard(), "pre", notices.map(each => `${each.severity}: ${each.message}`).join("\n"));
    if (explain) for (const plan of JSON.parse(results[0].rows[0][0])) showPlan(addCard(), plan);
    else results.forEach(showResult);
  } catch (error) {
    const offset = error.position - 1 - explain.length, {aborted} = controller.signal;
    byId("outcome").textContent = aborted ? "Cancel requested" : offset >= 0 ? pointAt(start, offset) : "Failed";
    if (!aborted) throw error;
  } finally {
    setRunning(false);
  }
}

byId("run").onclick = action(run);
byId("explain").onclick = action(() => run("EXPLAIN (FORMAT JSON) "));
byId("analyze").onclick = action(() => run("EXPLAIN (ANALYZE, FORMAT JSON) "));
editor.onkeydown = event => {
  if (event.key == "Enter" && (event.ctrlKey || event.metaKey)) byId("run").click();
};
