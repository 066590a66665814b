// The parts that pages are made of.
import {fill, h, icon} from "./dom.js";
import {number} from "./format.js";

const kTones = {
  good: ["healthy", "active", "done", "complete", "valid", "live", "agrees"],
  info: ["running", "leader", "rebalancing", "backfilling", "joining"],
  warn: [
    "under-replicated",
    "draining",
    "decommissioning",
    "leaving",
    "paused",
    "cancelling",
    "idle in transaction",
    "idle in transaction (aborted)",
    "waiting",
  ],
  bad: ["down", "failed", "unreachable", "quarantined", "convicted", "invalid", "lost", "differs"],
};
const toneOf = word => Object.keys(kTones).find(tone => kTones[tone].includes(word)) ?? "";

export const badge = (word, tone = toneOf(word)) => (word == null ? "–" : h(`span.badge.${tone}`, word));
export const code = text => (text == null ? "–" : h("code.line", {title: text.slice(0, 2000)}, text.slice(0, 400)));
export const errorText = text => (text == null ? "" : h("span.error-text", text));
export const note = (...text) => h("p.note", text);

// Returns a bar that is filled to value / limit, below `label`. It turns red near the limit if `warns` is set.
export function meter(value, limit, label, warns = false) {
  const share = limit ? Math.min(1, value / limit) : 0;
  return h(
    "div.meter",
    h("span", label),
    h("div", h(`i.${warns && share > 0.9 ? "bad" : ""}`, {style: {width: `${100 * share}%`}})),
  );
}

// Returns a row of figures. Each is [title, value, remark, tone], or false.
export const tiles = (...all) =>
  h(
    "div.tiles",
    all
      .filter(Boolean)
      .map(([title, value, remark, tone]) =>
        h("div.tile", h("span", title), h(`strong.${tone || ""}`, value), h("small", remark)),
      ),
  );

export const facts = object =>
  h(
    "dl.facts",
    Object.entries(object).map(([name, value]) => h("div", h("dt", name), h("dd", value ?? "–"))),
  );

export const empty = (title, text, symbol = "empty") => h("div.state", icon(symbol), h("strong", title), h("p", text));

// Describes an error. `needs` tells the user which privilege is missing if access was denied.
export function failure(error, needs) {
  const isDenied = error.code == "42501";
  const lines = [error.message, error.details, error.hint, isDenied && needs].filter(Boolean);
  return h(
    `div.state.${isDenied ? "denied" : "failed"}`,
    {role: "alert"},
    icon(isDenied ? "lock" : "alert"),
    h("strong", isDenied ? "Permission denied" : /^\w{5}$/.test(error.code) ? `Error ${error.code}` : "Error"),
    lines.map(line => h("p", line)),
  );
}

export function toast(text, tone = "good") {
  const element = h(`div.toast.${tone}`, {role: "status", onclick: () => element.remove()}, text);
  document.querySelector(".toasts").append(element);
  setTimeout(() => element.remove(), tone == "good" ? 6000 : 20000);
}

// Returns a button that is disabled while `work` runs, and that reports its error.
export function button(label, work, look = "", properties = {}) {
  const element = h(`button.${look}`, {type: "button", ...properties}, label);
  element.onclick = async event => {
    event.stopPropagation();
    element.disabled = true;
    try {
      await work();
    } catch (error) {
      toast([error.message, error.details, error.hint].filter(Boolean).join("\n"), "bad");
    }
    element.disabled = false;
  };
  return element;
}

// Returns a group of buttons of which one is selected. `choices` maps values to labels.
export function segments(choices, selected, onChange) {
  const group = h(
    "div.segments",
    Object.entries(choices).map(([value, label]) =>
      h(
        "button",
        {
          type: "button",
          ariaPressed: value == selected,
          onclick({currentTarget}) {
            for (const each of group.children) each.ariaPressed = each == currentTarget;
            onChange(value);
          },
        },
        label,
      ),
    ),
  );
  return group;
}

export function searchBox(placeholder, onChange) {
  let timer;
  const oninput = ({target}) => (clearTimeout(timer), (timer = setTimeout(onChange, 250, target.value)));
  return h("input", {type: "search", placeholder, ariaLabel: placeholder, oninput});
}

function showDialog(look, ...content) {
  const dialog = document.body.appendChild(h(`dialog.${look}`, content));
  dialog.addEventListener("close", () => dialog.remove());
  dialog.onmousedown = event => event.target == dialog && dialog.close();
  dialog.showModal();
  return dialog;
}

export function drawer(title, ...content) {
  const close = button(icon("close"), () => dialog.close(), "plain", {ariaLabel: "Close"});
  const dialog = showDialog("drawer", h("div", h("header", h("h2", title), close), content));
  return dialog;
}

// Asks before `work` runs, and stays open with the error if it fails. With `word`, the user must type that word.
export function confirm({title, text, action, word, look = "danger"}, work) {
  const problem = h("div"),
    accept = h(`button.${look}`, {disabled: Boolean(word)}, action);
  async function onsubmit(event) {
    event.preventDefault();
    accept.disabled = true;
    try {
      await work();
      dialog.close();
    } catch (error) {
      fill(problem, failure(error));
      accept.disabled = false;
    }
  }
  const dialog = showDialog(
    "confirm",
    h(
      "form",
      {onsubmit},
      h("h2", title),
      text,
      word &&
        h(
          "label",
          `Type "${word}" to confirm`,
          h("input", {oninput: ({target}) => (accept.disabled = target.value != word)}),
        ),
      problem,
      h(
        "footer",
        button("Close", () => dialog.close()),
        accept,
      ),
    ),
  );
}

// A column of table(). `show` receives the value of `key` and the row. `look` is a class, such as "number".
export const column = (title, key, show = value => value ?? "–", look = "") => ({title, key, show, look});
export const figure = (title, key, show = number) => column(title, key, show, "number");
export const actions = show => column("", null, (_, row) => show(row), "actions");

const sortOrders = new Map(); // by the titles of a table, so that the order survives a refresh

// Returns a table, or `otherwise` if there are no rows. `onOpen` makes the rows clickable.
export function table(rows, columns, {otherwise = empty("Nothing to show"), onOpen, isSortable = true} = {}) {
  if (!rows.length) return otherwise;
  const kPageSize = 200,
    element = h("table"),
    id = columns.map(({title}) => title).join();
  let limit = kPageSize;
  function render() {
    const order = sortOrders.get(id) ?? {};
    const compare = ({[order.key]: a}, {[order.key]: b}) =>
      (a == null) - (b == null) || order.sign * ((a > b) - (a < b));
    const heading = ({title, key, look}) =>
      h(
        `th.${look}`,
        {ariaSort: key != null && key == order.key ? (order.sign > 0 ? "ascending" : "descending") : null},
        !isSortable || key == null
          ? title
          : h(
              "button",
              {
                onclick() {
                  sortOrders.set(id, {key, sign: key == order.key ? -order.sign : look == "number" ? -1 : 1});
                  render();
                },
              },
              title,
            ),
      );
    const opener = row =>
      !onOpen
        ? {}
        : {
            className: "opens",
            tabIndex: 0,
            onclick: () => onOpen(row),
            onkeydown: event =>
              event.key == "Enter" && event.target == event.currentTarget && (event.preventDefault(), onOpen(row)),
          };
    const shown = (order.key ? [...rows].sort(compare) : rows).slice(0, limit);
    const more = button(`Show more (${number(rows.length - limit)} left)`, () => ((limit += 5 * kPageSize), render()));
    return fill(
      element,
      h("thead", h("tr", columns.map(heading))),
      h(
        "tbody",
        shown.map(row =>
          h(
            "tr",
            opener(row),
            columns.map(({key, show, look}) => h(`td.${look}`, show(row[key], row))),
          ),
        ),
        rows.length > limit && h("tr.more", h("td", {colSpan: columns.length}, more)),
      ),
    );
  }
  render();
  Object.defineProperty(element, "isExpanded", {get: () => limit > kPageSize});
  return element;
}

// Returns an element that shows the result of `load`, or its error. Its method refresh() loads it again; a periodic
// refresh leaves the element alone while the user has selected text in it or has expanded a table.
export function live(load, needs) {
  const element = h("div.live", h("div.loading", {role: "progressbar"}));
  let latest = 0;
  element.refresh = async ({isPeriodic} = {}) => {
    // Each denied query would add an error to the server's log.
    if (isPeriodic && element.querySelector(".denied")) return;
    const turn = ++latest;
    const content = [
      await Promise.resolve()
        .then(load)
        .catch(error => failure(error, needs)),
    ]
      .flat(2)
      .filter(Boolean);
    const selection = getSelection(),
      shown = [...element.childNodes];
    const isInUse =
      (!selection.isCollapsed && element.contains(selection.anchorNode)) ||
      [...element.querySelectorAll("table")].some(each => each.isExpanded);
    const isSame = shown.length == content.length && shown.every((node, i) => node == content[i]);
    if (turn == latest && !isSame && !(isPeriodic && isInUse)) fill(element, content);
  };
  element.refresh();
  return element;
}

export const card = (title, body, ...tools) =>
  h("section.card", h("header", h("h2", title), h("div.tools", tools)), body);
