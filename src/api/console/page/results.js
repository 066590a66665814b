// Shows and exports the rows of a result. Values keep the server's text, so no number is rounded.
import {kNumberTypes} from "./client.js";
import {h} from "./dom.js";
import {button, card, column, drawer, empty, table} from "./widgets.js";

const kMaxCellLength = 200;
const cell = text =>
  text == null ? h("span.null", "NULL") : text.length > kMaxCellLength ? `${text.slice(0, kMaxCellLength)}…` : text;

export function resultGrid({columns, rows}, onOpen) {
  onOpen ??= row =>
    drawer(
      "Row",
      columns.map(({name}, i) => card(name, h("pre", row[i] ?? cell(null)))),
    );
  return h(
    "div.grid",
    table(
      rows,
      columns.map(({name, type}, i) => column(name, i, cell, kNumberTypes.has(type) ? "number" : "")),
      {isSortable: false, onOpen, otherwise: empty("No rows")},
    ),
  );
}

// As in COPY, NULL is an empty field and an empty string is quoted.
function csv({columns, rows}) {
  const field = text => (text == null ? "" : /^$|[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text);
  return [columns.map(({name}) => name), ...rows].map(row => `${row.map(field).join()}\n`).join("");
}

function json({columns, rows}) {
  const kBoolean = 16,
    kJsonTypes = [114, 3802],
    used = new Set();
  const keys = columns.map(({name}) => {
    while (used.has(name)) name += "_";
    used.add(name);
    return JSON.stringify(name);
  });
  const value = (text, type) =>
    text == null
      ? "null"
      : type == kBoolean
        ? String(text == "t")
        : kJsonTypes.includes(type) || (kNumberTypes.has(type) && /^-?\d/.test(text))
          ? text
          : JSON.stringify(text);
  const members = row => columns.map(({type}, i) => `${keys[i]}: ${value(row[i], type)}`).join(", ");
  return `[${rows.map(row => `\n  {${members(row)}}`)}\n]\n`;
}

// Returns buttons that save the rows of `result` as a file. The file's name says so if rows are missing.
export const exportButtons = (result, name) =>
  Object.entries({csv, json}).map(([format, write]) =>
    button(
      `Export ${format.toUpperCase()}`,
      () => {
        const href = URL.createObjectURL(new Blob([write(result)]));
        h("a", {href, download: `${name}${result.truncated ? `-first-${result.rows.length}` : ""}.${format}`}).click();
        setTimeout(() => URL.revokeObjectURL(href), 60000);
      },
      "small",
    ),
  );
