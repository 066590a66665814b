// The choices of the time range and of the database, which all pages share.
import {now, query, tab} from "./client.js";
import {fill, h} from "./dom.js";
import {time} from "./format.js";
import {confirm} from "./widgets.js";

const kRanges = {
  900: "Last 15 minutes",
  3600: "Last hour",
  21600: "Last 6 hours",
  86400: "Last 24 hours",
  604800: "Last 7 days",
  2592000: "Last 30 days",
  yesterday: "Yesterday",
};
const chosenRange = () => tab.range ?? "3600";
// Returns whether the chosen range ends now.
export const isRecentRange = () => chosenRange() > 0;

// Returns the start and the end of the chosen range. Days are those of the browser's time zone.
export function timeRange() {
  const range = chosenRange();
  if (Array.isArray(range)) return range;
  if (isRecentRange()) return [now() - range, now()];
  const today = new Date(now() * 1000);
  return [-1, 0].map(days => new Date(today.getFullYear(), today.getMonth(), today.getDate() + days) / 1000);
}

export function chooseRange(view, range) {
  tab.range = range;
  view.reload();
}

function askForRange(view) {
  const localText = date => new Date(date - date.getTimezoneOffset() * 60000).toISOString().slice(0, 16);
  const inputs = timeRange().map(end =>
    h("input", {type: "datetime-local", required: true, value: localText(new Date(end * 1000))}),
  );
  const text = [h("label", "From", inputs[0]), h("label", "To", inputs[1])];
  confirm({title: "Choose a time range", text, action: "Apply", look: "primary"}, () => {
    const [from, to] = inputs.map(input => new Date(input.value) / 1000);
    if (from >= to) throw new Error("The range must begin before it ends.");
    chooseRange(view, [from, to]);
  });
}

export function rangePicker(view) {
  const range = chosenRange(),
    isCustom = Array.isArray(range),
    current = isCustom ? "shown" : range;
  const choices = {...kRanges, ...(isCustom && {shown: range.map(time).join(" – ")}), custom: "Custom…"};
  function onchange({target}) {
    if (target.value != "custom") return chooseRange(view, target.value);
    target.value = current;
    askForRange(view);
  }
  return h(
    "select",
    {ariaLabel: "Time range", onchange},
    Object.entries(choices).map(([value, label]) => h("option", {value, selected: value == current}, label)),
  );
}

// Returns a function that calls `load` again only if its result is outdated: a long range changes slowly.
export function paced(load) {
  let due = 0,
    result;
  return async () => {
    if (now() < due) return result;
    const [from, to] = timeRange();
    result = await load(from, to);
    due = to < now() - 600 ? Infinity : now() + Math.max(5, (to - from) / 500);
    return result;
  };
}

export function databasePicker(onChange) {
  const option = name => h("option", {value: name, selected: name == tab.database}, name);
  const select = h(
    "select",
    {ariaLabel: "Database", onchange: () => onChange((tab.database = select.value))},
    option(tab.database),
  );
  query("database_names").then(
    rows => fill(select, [...new Set([...rows.map(row => row.name), tab.database])].map(option)),
    () => {},
  ); // The page itself reports an error.
  return h("label.inline", "Database", select);
}
