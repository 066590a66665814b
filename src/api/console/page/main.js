// Shows the login form, or the frame with the page that the URL's fragment names. A page is a function that receives a
// view and returns its content. The fragment never contains SQL, so a link cannot run a statement.
import {cancelReads, checkReady, logIn, logOut, query, server, tab} from "./client.js";
import {fill, h, icon, stored} from "./dom.js";
import {badge, button, failure, live, note} from "./widgets.js";
import {databases} from "./databases.js";
import {editor} from "./editor.js";
import {jobs} from "./jobs.js";
import {nodes} from "./nodes.js";
import {overview} from "./overview.js";
import {backups, evidence, feeds, tenants} from "./services.js";
import {sessions} from "./sessions.js";
import {shards} from "./shards.js";
import {statements} from "./statements.js";
import {tuning} from "./tuning.js";

const kMenu = {
  Monitor: {
    overview: ["Overview", overview],
    sessions: ["Sessions", sessions],
    statements: ["Statements", statements],
    tuning: ["Tuning", tuning],
    jobs: ["Jobs", jobs],
  },
  Data: {databases: ["Databases", databases], editor: ["SQL editor", editor]},
  Cluster: {
    nodes: ["Nodes", nodes],
    shards: ["Groups and shards", shards],
    backups: ["Backups", backups],
    feeds: ["Feeds", feeds],
    tenants: ["Tenants", tenants],
    evidence: ["Evidence", evidence],
  },
};
const kPages = Object.assign(Object.create(null), ...Object.values(kMenu));
const kRefreshMillis = 4000;
const preferences = stored(localStorage),
  prefersDark = matchMedia("(prefers-color-scheme: dark)");
const brand = () => h("div.brand", h("img", {src: "console/logo.svg", alt: ""}), "AerolithDB");

function applyTheme() {
  document.documentElement.dataset.theme = preferences.theme ?? (prefersDark.matches ? "dark" : "light");
  dispatchEvent(new Event("themechange"));
}

function switchTheme() {
  const isDark = document.documentElement.dataset.theme != "dark";
  preferences.theme = isDark == prefersDark.matches ? null : isDark ? "dark" : "light";
  applyTheme();
}

function showLogin() {
  const field = (label, properties) => h("label", label, h("input", {required: true, ...properties}));
  const problem = h("div", tab.hasExpired && note("Your login has ended. Log in again."));
  async function onsubmit(event) {
    event.preventDefault();
    const {user, password, database} = event.target.elements;
    try {
      await logIn(user.value, password.value, database.value);
      tab.hasExpired = false;
    } catch (error) {
      return fill(problem, failure(error));
    }
    await showFrame();
  }
  fill(
    document.body,
    h(
      "form.login",
      {onsubmit},
      brand(),
      h("h1", "Log in to the console"),
      field("Role", {name: "user", autocomplete: "username", value: tab.role ?? "postgres"}),
      field("Password", {name: "password", type: "password", autocomplete: "current-password"}),
      field("Database", {name: "database", value: tab.home ?? "postgres"}),
      problem,
      h("button.primary", "Log in"),
      note(
        "The console has the privileges of this SQL role. A new server prints the password of postgres when it " +
          "starts. To set another, run ",
        h("code", "\\password"),
        " in ",
        h("code", "aerolith sql"),
        ".",
      ),
    ),
  );
  document.querySelector("[name=password]").focus();
}

// Returns the text and the tone of the cluster's worst problem.
function verdict(status, unready) {
  if (server.readsLocally) return ["No leader: writes are blocked", "bad"];
  if (status.groups_down) return ["A group is down", "bad"];
  if (status.full_disks) return [`The disk of node ${status.full_disks} is full`, "bad"];
  if (status.convicted) return [`Node ${status.convicted} is proven faulty`, "bad"];
  if (status.unreachable) return [`No response from node ${status.unreachable}`, "bad"];
  if (status.under_replicated) return ["A group is under-replicated", "warn"];
  return unready ? [unready, "warn"] : ["Healthy", "good"];
}

async function showFrame() {
  const health = h("a.health", {href: "#/nodes"}),
    place = h("small"),
    banner = h("div.banner", {hidden: true});
  const title = h("h1"),
    toolbar = h("div.tools"),
    content = h("main");
  const links = entries =>
    Object.entries(entries).map(([name, [label]]) =>
      h("a", {href: `#/${name}`, title: label}, icon(name), h("span", label)),
    );
  const menu = h(
    "nav",
    Object.entries(kMenu).map(([group, entries]) => [h("h3", group), links(entries)]),
  );
  const iconButton = (name, label, work) => button(icon(name), work, "plain", {title: label, ariaLabel: label});
  fill(
    document.body,
    h(
      "aside",
      brand(),
      menu,
      h(
        "footer",
        h("div", h("strong", tab.role), place),
        iconButton("theme", "Switch between light and dark", switchTheme),
        iconButton("leave", "Log out", logOut),
      ),
    ),
    h("div.page", h("header", title, health, toolbar), banner, content),
    h("div.toasts"),
  );

  let isWaiting = false;
  async function refreshStatus() {
    const unready = await checkReady();
    banner.hidden = !server.readsLocally;
    fill(banner, "This node has no leader. Only superusers can use the console, and they see this node's local data.");
    if (isWaiting) return fill(health, badge(...(server.readsLocally ? verdict() : ["Waiting for this node", "warn"])));
    isWaiting = true;
    try {
      const [status] = await query("status");
      Object.assign(server, {
        clockOffset: status.now - Date.now() / 1000,
        isSuperuser: status.is_superuser,
        seesAll: status.sees_all,
      });
      fill(place, `on node ${status.node}`);
      fill(health, badge(...verdict(status, unready)));
    } catch (error) {
      if (error.name != "AbortError") fill(health, badge(unready || error.message, "bad"));
    }
    isWaiting = false;
  }

  let view;
  function showPage() {
    view?.controller.abort();
    cancelReads();
    for (const dialog of document.querySelectorAll("dialog")) dialog.close();
    const [path, search] = location.hash.slice(2).split("?"),
      name = kPages[path] ? path : "overview";
    const [label, page] = kPages[name],
      parts = [],
      controller = new AbortController();
    view = {
      parameters: new URLSearchParams(search),
      controller,
      reload: showPage,
      // A page that loads slowly must not replace the tools of the next one.
      tools: (...tools) => controller.signal.aborted || fill(toolbar, tools),
      // Like live(), and refreshes the element periodically while the page is shown.
      live: (load, needs) => parts[parts.push(live(load, needs)) - 1],
      refresh: options => Promise.all(parts.map(part => part.refresh(options))),
    };
    for (const link of menu.querySelectorAll("a")) link.ariaCurrent = link.hash == `#/${name}` ? "page" : null;
    document.title = `${label} · AerolithDB`;
    fill(title, label);
    fill(toolbar);
    fill(content, page(view));
  }

  // The status has its own timer, because the queries of a page can hang during an outage.
  setInterval(() => document.hidden || refreshStatus(), kRefreshMillis);
  await refreshStatus();
  onhashchange = showPage;
  showPage();
  for (;;) {
    await new Promise(resolve => setTimeout(resolve, kRefreshMillis));
    if (!document.hidden) await view.refresh({isPeriodic: true});
  }
}

prefersDark.onchange = applyTheme;
applyTheme();
if (tab.ticket) showFrame();
else showLogin();
