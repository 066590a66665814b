// Pages through the rows of a table. The documents of a collection can also be edited.
import {run} from "./client.js";
import {h} from "./dom.js";
import {number} from "./format.js";
import {exportButtons, resultGrid} from "./results.js";
import {button, confirm, live, toast} from "./widgets.js";

const kPageSize = 50;
const kCollectionColumns = {
  id: "text",
  doc: "jsonb",
  version: "bigint",
  created_at: "timestamp with time zone",
  updated_at: "timestamp with time zone",
};
// The owner of the database chooses the search path of these statements.
const kEquals = "OPERATOR(pg_catalog.=)";

// `stored` is {id, doc, version}, or undefined for a new document. A change fails if the document has changed.
function editDocument(database, relation, stored, onChange) {
  async function write(sql, ...parameters) {
    const {
      results: [{command}],
    } = await run(sql, {database, parameters});
    if (command.endsWith(" 0"))
      throw new Error(`Document "${stored?.id}" has been changed or deleted since it was listed.`);
    toast(command.startsWith("DELETE") ? "Deleted the document." : "Saved the document.");
    onChange();
  }
  const id = h("input", {value: stored?.id ?? "", disabled: Boolean(stored), required: true});
  const text = h("textarea", {value: stored?.doc ?? "{}", rows: 10, spellcheck: false});
  const where = `WHERE id ${kEquals} $1 AND version ${kEquals} $2 AND doc ${kEquals} $3`;
  const remove = button(
    "Delete…",
    () =>
      confirm({title: `Delete the document "${stored.id}"?`, action: "Delete"}, async () => {
        await write(`DELETE FROM ${relation.name} ${where}`, stored.id, stored.version, stored.doc);
        remove.closest("dialog").close();
      }),
    "small.risky",
  );
  confirm(
    {
      title: stored ? "Edit the document" : "New document",
      action: "Save",
      look: "primary",
      text: [h("label", "ID", id), h("label", "Document", text), stored && h("div", remove)],
    },
    () =>
      stored
        ? write(`UPDATE ${relation.name} SET doc = $4 ${where}`, stored.id, stored.version, stored.doc, text.value)
        : write(`INSERT INTO ${relation.name} (id, doc) VALUES ($1, $2)`, id.value, text.value),
  );
}

// `relation.name` and the names of `columns` are quoted by the server.
export function browser(database, relation, columns, signal) {
  const isCollection = Object.entries(kCollectionColumns).every(([name, type]) =>
    columns.some(column => column.name == name && column.type == type),
  );
  const key = columns.filter(column => column.key_position != null).sort((a, b) => a.key_position - b.key_position);
  const readable = columns.filter(column => column.may_read);
  const filter = h("input.code", {
    ariaLabel: "Filter",
    spellcheck: false,
    placeholder: isCollection
      ? 'A condition, or a filter such as {"floor": {"$gte": 4}}'
      : "A condition, as after WHERE",
  });
  let condition = "",
    offset = 0;

  const page = live(async () => {
    const isJson = isCollection && condition.startsWith("{");
    const where = isJson
      ? "WHERE aerolith.document_matches(doc, $1::pg_catalog.jsonb)"
      : condition && `WHERE (${condition}\n)`;
    const order = key.length && key.every(column => column.may_read) ? `ORDER BY ${key.map(({name}) => name)}` : "";
    const list = readable.map(({name}) => name).join() || "*";
    const sql = `SELECT ${list} FROM ${relation.name} ${where} ${order} LIMIT ${kPageSize + 1} OFFSET ${offset}`;
    const {
      results: [result],
    } = await run(sql, {database, signal, parameters: isJson ? [condition] : []});
    const hasMore = result.rows.splice(kPageSize).length > 0 || result.truncated,
      shown = result.rows.length;
    const turn = (label, to, isPossible) =>
      button(label, () => ((offset = to), page.refresh()), "small", {disabled: !isPossible});
    const edit = row =>
      editDocument(
        database,
        relation,
        Object.fromEntries(result.columns.map(({name}, i) => [name, row[i]])),
        page.refresh,
      );
    return [
      resultGrid(result, isCollection ? edit : undefined),
      h(
        "footer.tools",
        h(
          "span.faint",
          shown ? `Rows ${number(offset + 1)} to ${number(offset + shown)}${order ? "" : ", in no defined order"}` : "",
        ),
        exportButtons(result, "page"),
        turn("Previous", Math.max(0, offset - kPageSize), offset),
        turn("Next", offset + shown, hasMore),
      ),
    ];
  }, `Reading rows needs SELECT on ${relation.name}.`);

  function onsubmit(event) {
    event.preventDefault();
    [condition, offset] = [filter.value.trim(), 0];
    page.refresh();
  }
  return [
    h(
      "form.tools.filter",
      {onsubmit},
      filter,
      h("button", "Apply"),
      isCollection && button("New document", () => editDocument(database, relation, undefined, page.refresh)),
    ),
    page,
  ];
}
