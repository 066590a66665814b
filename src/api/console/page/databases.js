// The databases, their tables and indexes, and the details of one table.
import {browser} from "./browser.js";
import {query, queryIn, tab} from "./client.js";
import {fill, h} from "./dom.js";
import {openInEditor} from "./editor.js";
import {bytes, number, time} from "./format.js";
import {
  badge,
  button,
  card,
  code,
  column,
  empty,
  figure,
  live,
  meter,
  searchBox,
  segments,
  table,
  tiles,
} from "./widgets.js";

const link = parameters => `#/databases?${new URLSearchParams(parameters)}`;
const crumbs = (...steps) =>
  h(
    "div.crumbs",
    h("a", {href: "#/databases"}, "Databases"),
    steps.map(step => [" / ", step]),
  );

// Returns a column of sizes with bars. A size is null if the role may not see it.
function sizes(rows, title, key) {
  const top = rows.reduce((top, row) => Math.max(top, row[key]), 0);
  return figure(title, key, value => (value == null ? "–" : meter(value, top, bytes(value))));
}

async function databaseList() {
  const rows = await query("databases");
  return table(
    rows,
    [
      column(
        "Database",
        "name",
        (name, {may_connect}) => [h("strong", name), !may_connect && badge("no access")],
        "wide",
      ),
      column("Owner", "owner"),
      column("Encoding", "encoding"),
      figure("Sessions", "sessions"),
      figure("Commits", "commits"),
      figure("Rollbacks", "rollbacks"),
      sizes(rows, "Size", "bytes"),
    ],
    {onOpen: ({name}) => (location.hash = link({database: name}))},
  );
}

const indexTable = (rows, ...first) =>
  table(
    rows,
    [
      ...first,
      column("Index", "name", (name, {is_valid}) => [name, !is_valid && badge("invalid")]),
      column("Definition", "definition", code, "wide"),
      figure("Scans", "scans"),
      sizes(rows, "Size", "bytes"),
    ],
    {otherwise: empty("No indexes")},
  );

function databasePage(database) {
  let kind = "tables",
    search = "";
  const results = {},
    open = ({oid}) => (location.hash = link({database, table: oid}));
  const list = live(async () => {
    results[kind] ??= kind == "tables" ? queryIn(database, "tables", null) : queryIn(database, "indexes", null);
    const rows = (await results[kind]).filter(row => `${row.name} ${row.table ?? ""}`.toLowerCase().includes(search));
    if (kind == "indexes") return indexTable(rows, column("Table", "table"));
    return table(
      rows,
      [
        column("Name", "name", (name, {may_read}) => [h("strong", name), !may_read && badge("no access")], "wide"),
        column("Kind", "kind"),
        column("Owner", "owner"),
        figure("Estimated rows", "rows"),
        figure("Indexes", "index_bytes", bytes),
        sizes(rows, "Total size", "bytes"),
      ],
      {onOpen: open, otherwise: empty("No tables", "Create one in the SQL editor.")},
    );
  });
  return [
    crumbs(h("strong", database)),
    card(
      "Tables, views and indexes",
      list,
      searchBox("Filter by name", text => ((search = text.toLowerCase()), list.refresh())),
      segments({tables: "Tables", indexes: "Indexes"}, kind, value => ((kind = value), list.refresh())),
    ),
  ];
}

async function tablePage(view, database, oid) {
  const [[relation], columns] = await Promise.all([
    queryIn(database, "tables", oid),
    queryIn(database, "columns", oid),
  ]);
  if (!relation) return empty("This table no longer exists");
  const parts = {
    columns: () =>
      table(
        columns,
        [
          column("Column", "name", (name, {key_position}) => [
            h("strong", name),
            key_position != null && badge("primary key", "info"),
          ]),
          column("Type", "type"),
          column("Nullable", "not_null", notNull => (notNull ? "no" : "yes")),
          column("Default", "default", code, "wide"),
          column("Comment", "comment"),
        ],
        {isSortable: false},
      ),
    indexes: async () => indexTable(await queryIn(database, "indexes", oid)),
    constraints: async () =>
      table(
        await queryIn(database, "constraints", oid),
        [column("Constraint", "name"), column("Definition", "definition", code, "wide")],
        {otherwise: empty("No constraints")},
      ),
    // Rows are read only on request, because a view or a policy can run functions of its owner.
    data: () => browser(database, relation, columns, view.controller.signal),
  };
  const body = h("div", live(parts.columns));
  return [
    crumbs(h("a", {href: link({database})}, database), h("strong", relation.name)),
    tiles(
      ["Estimated rows", number(relation.rows)],
      ["Total size", bytes(relation.bytes)],
      ["Indexes", bytes(relation.index_bytes)],
      ["Sequential scans", number(relation.scans)],
      ["Analyzed", relation.analyzed ? time(relation.analyzed) : "Never"],
    ),
    card(
      segments({columns: "Columns", data: "Data", indexes: "Indexes", constraints: "Constraints"}, "columns", name =>
        fill(body, live(parts[name])),
      ),
      body,
      button("Query in the editor", () => openInEditor(`SELECT * FROM ${relation.name} LIMIT 100;`, database), "small"),
    ),
  ];
}

// Sizes are costly to compute, so these pages are not refreshed periodically.
export function databases(view) {
  const database = view.parameters.get("database"),
    oid = view.parameters.get("table");
  if (!database) return card("All databases", live(databaseList));
  tab.database = database;
  return oid ? live(() => tablePage(view, database, oid)) : databasePage(database);
}
