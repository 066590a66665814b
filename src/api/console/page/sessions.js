// The sessions of all nodes, and the chains of sessions that wait for each other's locks.
import {command, query, queryIn, server} from "./client.js";
import {openInEditor} from "./editor.js";
import {h} from "./dom.js";
import {count, number, seconds, time} from "./format.js";
import {
  actions,
  badge,
  button,
  card,
  code,
  column,
  confirm,
  drawer,
  empty,
  facts,
  figure,
  live,
  note,
  searchBox,
  segments,
  table,
  tiles,
  toast,
} from "./widgets.js";

const stateOf = session => (session.blockers.length ? "waiting" : session.state);

// Returns the blocking sessions, each followed by those that wait for it. A session appears once, as near to the head
// of its chain as possible, because a waiter also counts as blocked by those that are ahead of it in the queue.
function blockingChains(sessions) {
  const byPid = new Map(sessions.map(session => [session.pid, session]));
  for (const pid of sessions.flatMap(session => session.blockers))
    if (!byPid.has(pid))
      byPid.set(pid, {pid, blockers: [], isUnknown: true, state: pid ? "unknown" : "prepared transaction"});
  const waitersOf = ({pid}) => sessions.filter(session => session.blockers.includes(pid));
  const placed = new Set();
  function chain(session, depth) {
    const waiters = waitersOf(session).filter(waiter => !placed.has(waiter));
    for (const each of [session, ...waiters]) placed.add(each);
    const below = waiters.flatMap(waiter => chain(waiter, depth + 1));
    return [{...session, depth, blocks: below.length}, ...below];
  }
  const blocking = [...byPid.values()].filter(session => waitersOf(session).length);
  // The sessions of a deadlock have no head, and follow the others.
  return blocking
    .sort((a, b) => a.blockers.length - b.blockers.length)
    .flatMap(session => (placed.has(session) ? [] : chain(session, 0)));
}

function signalButtons(view, session) {
  const ask = (name, action, effect, done) => () =>
    confirm(
      {
        title: `${action} ${session.pid}?`,
        action,
        text: [
          h("p", effect),
          facts({Role: session.role, Database: session.database, Node: session.node}),
          code(session.query),
        ],
      },
      async () => {
        const [result] = await command(name, session.pid, session.identity);
        toast(result?.is_sent ? done : `Session ${session.pid} has already ended.`);
        view.refresh();
      },
    );
  return (
    !session.isUnknown && [
      (session.state ?? "active") == "active" &&
        button(
          "Cancel",
          ask(
            "cancel_statement",
            "Cancel the statement of session",
            "The running statement fails. The client stays connected.",
            `Cancelled the statement of session ${session.pid}.`,
          ),
          "small",
        ),
      button(
        "Terminate",
        ask(
          "terminate_session",
          "Terminate session",
          "The client is disconnected. Its open transaction is rolled back, which releases its locks.",
          `Terminated session ${session.pid}.`,
        ),
        "small.risky",
      ),
    ]
  );
}

function showSession(session) {
  if (session.isUnknown) return;
  // Only the session's own database has the names of its tables.
  const locks = async () =>
    table(
      await queryIn(session.database, "session_locks", session.pid),
      [
        column("Kind", "locktype"),
        column("Object", "object"),
        column("Mode", "mode"),
        column("State", "granted", granted => badge(granted ? "held" : "waiting")),
      ],
      {otherwise: empty("No locks")},
    );
  drawer(
    `Session ${session.pid}`,
    facts({
      State: badge(stateOf(session)),
      Node: session.node,
      Role: session.role,
      Database: session.database,
      Application: session.application || null,
      Client: session.client,
      Connected: time(session.backend_start),
      "Transaction age": seconds(session.transaction_age),
      "Waits for": session.wait,
      "Blocked by": session.blockers.join(", ") || null,
    }),
    card(
      session.state == "active" ? "Statement" : "Last statement",
      h("pre", session.query),
      button("Open in the editor", () => openInEditor(session.query, session.database), "small"),
    ),
    card("Locks", live(locks)),
  );
}

export function sessions(view) {
  let scope = "all",
    search = "",
    pending;
  // The three parts of the page share one result.
  const load = () => (pending ??= query("sessions").finally(() => (pending = null)));
  const common = [
    column("Node", "node"),
    column("Role", "role"),
    column("Database", "database"),
    column("State", "state", (_, session) => badge(stateOf(session))),
    figure("For", "state_age", seconds),
    column("Statement", "query", code, "wide"),
    actions(session => signalButtons(view, session)),
  ];

  const summary = view.live(async () => {
    const all = await load(),
      waiting = all.filter(session => session.blockers.length).length;
    const inState = prefix => all.filter(session => stateOf(session)?.startsWith(prefix)).length;
    return [
      !server.seesAll && note("You see the activity only of your own role. Members of pg_monitor see all of it."),
      tiles(
        ["Connected", number(all.length)],
        ["Running", number(inState("active"))],
        ["Idle in a transaction", number(inState("idle in"))],
        ["Waiting for a lock", number(waiting), null, waiting && "warn"],
        ["Oldest transaction", seconds(Math.max(0, ...all.map(session => session.transaction_age)) || null)],
      ),
    ];
  });
  const chains = view.live(async () =>
    table(
      blockingChains(await load()),
      [
        column("Session", "pid", (pid, {depth, blocks}) =>
          h(
            "span.chain",
            {style: {"--depth": Math.min(depth, 6)}},
            depth > 0 && h("span.faint", "↳"),
            String(pid),
            !depth && badge(`blocks ${count(blocks, "session")}`, "bad"),
          ),
        ),
        ...common,
      ],
      {isSortable: false, onOpen: showSession, otherwise: empty("No session is blocked", null, "check")},
    ),
  );
  const list = view.live(async () => {
    const matches = session =>
      (scope == "all" || session.state != "idle") &&
      [session.pid, session.role, session.database, session.application, session.query]
        .join(" ")
        .toLowerCase()
        .includes(search);
    return table((await load()).filter(matches), [column("Session", "pid"), ...common], {
      onOpen: showSession,
      otherwise: empty("No sessions", "The console's own queries are not listed."),
    });
  });
  return [
    summary,
    card("Who blocks whom", chains),
    card(
      "Sessions of all nodes",
      list,
      searchBox("Filter sessions", text => ((search = text.toLowerCase()), list.refresh())),
      segments({all: "All", busy: "Not idle"}, scope, value => ((scope = value), list.refresh())),
    ),
  ];
}
