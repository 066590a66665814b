// The SQL editor, built on CodeMirror.
import {queryIn, run, tab} from "./client.js";
import {fill, h, loadScripts, stored} from "./dom.js";
import {count, millis, number, time} from "./format.js";
import {databasePicker} from "./pickers.js";
import {planCard} from "./plan.js";
import {exportButtons, resultGrid} from "./results.js";
import {button, card, code, column, drawer, empty, failure, live, note, table} from "./widgets.js";

const kMaxRows = 10000,
  kMaxHistory = 100,
  kMaxSavedLength = 20000;
// Statements that may contain a credential are not written to the browser's storage.
const kSecret = /password|passphrase|secret|token|:\/\/[^\s/]*@/i;
const saved = stored(localStorage),
  historyKey = () => `history of ${tab.role}`;
let draft;

function setDraft(text) {
  draft = text;
  tab.draft = kSecret.test(text) || text.length > kMaxSavedLength ? null : text;
}

export function openInEditor(text, database) {
  setDraft(text);
  tab.database = database ?? tab.database;
  location.hash = "#/editor";
}

function remember(sql) {
  if (kSecret.test(sql) || sql.length > kMaxSavedLength) return;
  const others = (saved[historyKey()] ?? []).filter(entry => entry.sql != sql);
  saved[historyKey()] = [{sql, database: tab.database, time: Date.now() / 1000}, ...others].slice(0, kMaxHistory);
}

function showHistory(onChoose) {
  const dialog = drawer(
    "History",
    card(
      "Kept in this browser",
      table(
        saved[historyKey()] ?? [],
        [column("Statement", "sql", code, "wide"), column("Database", "database"), column("Run at", "time", time)],
        {onOpen: entry => (dialog.close(), onChoose(entry.sql)), otherwise: empty("No statements yet")},
      ),
      button("Clear", () => ((saved[historyKey()] = null), dialog.close()), "small"),
    ),
  );
}

function resultCard(result) {
  const {columns, rows, command, truncated} = result;
  if (!columns.length) return card(command, null);
  const title = truncated
    ? `${command}: only the first ${number(rows.length)} rows were fetched`
    : count(rows.length, "row");
  return card(title, resultGrid(result), exportButtons(result, "result"));
}

// Underlines the word that begins `bytes` bytes after the index `start`, and returns its position.
function markError(mirror, start, bytes) {
  const before = new TextDecoder().decode(new TextEncoder().encode(mirror.getValue().slice(start)).slice(0, bytes));
  const from = mirror.posFromIndex(start + before.length),
    {end} = mirror.getTokenAt({line: from.line, ch: from.ch + 1});
  mirror.markText(from, {line: from.line, ch: end}, {className: "mistake"});
  return `line ${from.line + 1}, column ${from.ch + 1}`;
}

function createMirror(host, onRun) {
  const complete = () => mirror.showHint({hint: CodeMirror.hint.sql, completeSingle: false});
  const mirror = CodeMirror(host, {
    value: draft ?? tab.draft ?? "",
    mode: "text/x-pgsql",
    lineNumbers: true,
    matchBrackets: true,
    screenReaderLabel: "SQL",
    extraKeys: {"Ctrl-Enter": onRun, "Cmd-Enter": onRun, "Ctrl-Space": complete, Tab: false, "Shift-Tab": false},
    // Enter must still begin a new line while suggestions are open.
    hintOptions: {
      customKeys: {
        Up: (_, menu) => menu.moveFocus(-1),
        Down: (_, menu) => menu.moveFocus(1),
        Tab: (_, menu) => menu.pick(),
        Esc: (_, menu) => menu.close(),
      },
    },
  });
  mirror.on("change", () => setDraft(mirror.getValue()));
  mirror.on("inputRead", (_, {origin, to}) => {
    const {type, string} = mirror.getTokenAt({line: to.line, ch: to.ch + 1});
    if (origin == "+input" && !/string|comment|number/.test(type) && /(\w\w|\.\w*)$/.test(string)) complete();
  });
  new ResizeObserver(() => mirror.refresh()).observe(host);
  return mirror;
}

async function loadCompletions(mirror) {
  const tables = Object.create(null);
  for (const {schema, name, columns} of await queryIn(tab.database, "completions").catch(() => []))
    tables[["public", "pg_catalog"].includes(schema) ? name : `${schema}.${name}`] = columns;
  mirror.getOption("hintOptions").tables = tables;
}

// With parameters the server accepts only one statement, so EXPLAIN cannot be followed by one that runs. A generic plan
// ignores their values, but the protocol requires one for each.
const explain = (sql, options) =>
  run(sql, {...options, parameters: []}).catch(error => {
    const required =
      error.code == "08P01" && sql.startsWith("EXPLAIN (GENERIC_PLAN") && /requires (\d+)/.exec(error.message);
    if (!required) throw error;
    return run(sql, {...options, parameters: Array(Number(required[1])).fill(null)});
  });

async function workbench(view) {
  await loadScripts("codemirror.js", "sql.js", "matchbrackets.js", "show-hint.js", "sql-hint.js");
  const host = h("div.editor"),
    outcome = h("span.faint", {role: "status"});
  const results = h(
    "div.results",
    empty(
      "Run a statement to see its result",
      "Ctrl+Enter runs the selection, or everything. Tab accepts a suggestion. Each run has its own session.",
      "editor",
    ),
  );
  let controller;

  async function execute(explainOptions) {
    const text = mirror.getSelection() || mirror.getValue();
    if (controller || !text.trim()) return;
    const start = mirror.somethingSelected() ? mirror.indexFromPos(mirror.getCursor("from")) : 0,
      began = performance.now();
    const isGeneric = explainOptions == "" && /\$\d/.test(text);
    const prefix =
      explainOptions == null ? "" : `EXPLAIN (${isGeneric ? "GENERIC_PLAN, " : explainOptions}FORMAT JSON) `;
    controller = new AbortController();
    cancel.hidden = false;
    mirror.closeHint();
    for (const mark of mirror.getAllMarks()) mark.clear();
    fill(results, h("div.loading"));
    fill(outcome, "Running…");
    remember(text);
    try {
      const answer = await (prefix ? explain : run)(prefix + text, {maxRows: kMaxRows, signal: controller.signal});
      fill(outcome, `Finished in ${millis(performance.now() - began)}`);
      fill(
        results,
        answer.notices.length > 0 &&
          card(
            "Messages",
            h(
              "pre",
              answer.notices.map(each => `${each.severity}: ${each.message}\n`),
            ),
          ),
        prefix ? JSON.parse(answer.results[0].rows[0][0]).map(planCard) : answer.results.map(resultCard),
      );
      if (answer.results.some(({command}) => /^(CREATE|ALTER|DROP)/.test(command))) loadCompletions(mirror);
    } catch (error) {
      const offset = error.position - 1 - prefix.length,
        {aborted} = controller.signal;
      fill(outcome, aborted ? "Cancelled" : offset >= 0 ? `Failed at ${markError(mirror, start, offset)}` : "Failed");
      fill(results, aborted ? note("The statement was cancelled, unless it had already committed.") : failure(error));
    }
    controller = null;
    cancel.hidden = true;
  }

  // The server cancels a statement when its connection closes.
  const cancel = button("Cancel", () => controller?.abort(), "risky", {hidden: true});
  const mirror = createMirror(host, () => void execute());
  view.tools(databasePicker(() => loadCompletions(mirror)));
  loadCompletions(mirror);
  requestAnimationFrame(() => mirror.focus());
  return [
    h(
      "section.card",
      host,
      h(
        "footer.tools",
        button("Run", () => execute(), "primary"),
        button("Explain", () => execute("")),
        button("Run and explain", () => execute("ANALYZE, "), "", {title: "Runs the statement, including its writes"}),
        cancel,
        outcome,
        button("History", () => showHistory(text => (mirror.setValue(text), mirror.focus()))),
      ),
    ),
    results,
  ];
}

export const editor = view => live(() => workbench(view));
