// The pages that only list the state of a service: backups, feeds, tenants and evidence.
import {query, queryIn, rowsOf, server, tab} from "./client.js";
import {fill, h} from "./dom.js";
import {age, bytes, count, millis, number, seconds, time} from "./format.js";
import {jobButtons, jobTable} from "./jobs.js";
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
  errorText,
  facts,
  figure,
  live,
  meter,
  note,
  table,
  tiles,
} from "./widgets.js";

const state = column("State", "state", word => badge(word));
const withError = (value, {error}) => [code(value), errorText(error)];

// Returns a card with the rows of a query in the chosen database.
const listing = (view, title, name, columns, otherwise, options) =>
  card(
    title,
    view.live(async () =>
      table(await queryIn(options?.isGlobal ? tab.home : tab.database, name), columns, {otherwise, ...options}),
    ),
  );

async function storedBackups(location) {
  // SHOW BACKUPS takes no parameters. The session has standard_conforming_strings.
  const rows = await rowsOf(tab.home, `SHOW BACKUPS IN '${location.replaceAll("'", "''")}'`, []);
  return table(
    rows.reverse(),
    [
      column("Backup", "backup", code, "wide"),
      column("Scope", "scope"),
      column("Taken at", "taken_at", time),
      column("Restorable until", "until", time),
      figure("Size", "bytes", bytes),
      figure("Added", "own_bytes", bytes),
    ],
    {isSortable: false, otherwise: empty("No backups in this location")},
  );
}

export function backups(view) {
  const location = h("input", {placeholder: "file:///… or s3://…", ariaLabel: "Location", size: 36, required: true});
  const stored = h("div", empty("Enter a location", "Listing the backups of a location needs a superuser."));
  const onsubmit = event => (
    event.preventDefault(),
    fill(
      stored,
      live(() => storedBackups(location.value)),
    )
  );
  // The limits are those of packaging/prometheus-alerts.yml.
  const summary = view.live(async () => {
    const [{last_backup_age: last, archive_age: archive, is_scheduled, interval, location: target}] =
      await query("backup_status");
    location.defaultValue = target ?? "";
    return tiles(
      ["Last backup", last == null ? "None" : age(last), "manual or scheduled", last > 2 * 86400 && "bad"],
      ["Schedule", is_scheduled ? `Every ${seconds(interval)}` : "Off", target || "set by aerolith.backup_to"],
      [
        "Commit archive",
        archive == null ? "Off" : age(archive),
        archive == null ? "for point-in-time recovery" : "last had all commits",
        archive > 300 && "bad",
      ],
    );
  });
  const recent = view.live(async () =>
    jobTable(
      view,
      (await query("jobs")).filter(job => /BACKUP|RESTORE/.test(job.kind)),
      empty("No recent backups", "Take one with BACKUP CLUSTER TO 'file:///…', or set aerolith.backup_to."),
    ),
  );
  return [
    summary,
    card("Recent backups and restores", recent),
    card("Stored backups", stored, h("form.tools", {onsubmit}, location, h("button", "List"))),
  ];
}

export function feeds(view) {
  view.tools(databasePicker(view.reload));
  return [
    listing(
      view,
      "Changefeeds",
      "changefeeds",
      [
        column("Name", "name"),
        column("Tables", "topics"),
        column("Sink", "sink", withError, "wide"),
        state,
        figure("Lag", "lag", seconds),
        figure("Messages", "messages"),
        actions(feed => jobButtons(view, {...feed, kind: "changefeed"})),
      ],
      empty("No changefeeds in this database", "CREATE CHANGEFEED sends changes to Kafka, webhooks or files."),
    ),
    listing(
      view,
      "Subscriptions",
      "subscriptions",
      [
        column("Name", "name"),
        column("Database", "database"),
        column("Applied position", "applied_lsn", withError, "wide"),
        figure("Lag", "lag", seconds),
      ],
      empty("No subscriptions", "CREATE SUBSCRIPTION replicates tables from another server."),
    ),
    listing(
      view,
      "Replication slots",
      "slots",
      [
        column("Slot", "name", code, "wide"),
        column("Database", "database"),
        column("Plugin", "plugin"),
        state,
        figure("Lag", "lag", seconds),
        figure("Retained", "retained_bytes", bytes),
      ],
      empty("No replication slots"),
    ),
    listing(
      view,
      "Incremental views",
      "incremental_views",
      [column("View", "view", withError, "wide"), state, figure("Lag", "lag", seconds), figure("Rebuilds", "rebuilds")],
      empty("No incremental views in this database"),
    ),
  ];
}

export function tenants(view) {
  const limit = (title, key, format = number) =>
    figure(title, key, value => (value == null ? h("span.faint", "no limit") : format(value)));
  const isGlobal = {isGlobal: true};
  return [
    !server.seesAll && note("You see the usage only of your own role. Members of pg_monitor see all of it."),
    listing(
      view,
      "Usage since the nodes started",
      "tenant_usage",
      [
        column("Role", "role"),
        column("Database", "database"),
        column("Resource group", "resource_group"),
        figure("Sessions", "sessions"),
        figure("Statements", "statements"),
        figure("CPU time", "cpu_ms", millis),
        figure("Queued", "wait_ms", millis),
        figure("Rows read", "rows_read"),
        figure("Rows written", "rows_written"),
      ],
      empty("No usage yet"),
      isGlobal,
    ),
    listing(
      view,
      "Resource groups",
      "resource_groups",
      [
        column("Group", "name"),
        column("Members", "members", undefined, "wide"),
        figure("CPU weight", "cpu_weight"),
        limit("CPU cap", "cpu_cap", cap => `${cap} %`),
        limit("Memory", "memory", bytes),
        limit("Concurrency", "concurrency"),
        limit("I/O per second", "io_rate", bytes),
        limit("Temporary space", "temp_space", bytes),
        limit("Statement time", "max_statement_time", millis),
      ],
      undefined,
      isGlobal,
    ),
    listing(
      view,
      "Storage and quotas",
      "storage_usage",
      [
        column("Name", "name"),
        column("Kind", "kind"),
        figure("Used", "used_bytes", bytes),
        figure("Quota", "quota_bytes", (quota, {used_bytes}) =>
          quota == null ? h("span.faint", "no quota") : meter(used_bytes, quota, bytes(quota), true),
        ),
      ],
      empty("No storage usage to show"),
      isGlobal,
    ),
  ];
}

function showProof({node, violation, group, term, proof}) {
  drawer(
    `Evidence against node ${node}`,
    facts({Violation: violation, Group: group, Term: term}),
    card(
      "Signed proof",
      proof ? h("pre", proof) : empty("Permission denied", "Only operators of the cluster see a proof.", "lock"),
    ),
  );
}

const kTolerated = {
  unsigned: "tolerates nodes that stop",
  crash: "tolerates nodes that stop",
  byzantine: "tolerates malicious nodes",
};

export function evidence(view) {
  const isGlobal = {isGlobal: true};
  const summary = view.live(async () => {
    const [row] = await query("integrity");
    return tiles(
      ["Replication mode", row.replication ?? "standalone", kTolerated[row.replication]],
      [
        "Certified log position",
        number(row.index),
        row.signers ? `signed by nodes ${row.signers}` : "nothing is signed",
      ],
      ["Rejected messages", number(row.rejected), "on this node", row.rejected && "warn"],
      [
        "Last scrub",
        row.scrub_state ?? "None",
        count(row.scrub_differences ?? 0, "difference"),
        row.scrub_differences && "bad",
      ],
    );
  });
  return [
    summary,
    listing(
      view,
      "Nodes that are proven faulty",
      "evidence",
      [
        column("Node", "node"),
        column("Violation", "violation", word => badge(word, "bad"), "wide"),
        column("Group", "group"),
        column("Term", "term"),
        actions(row => button("Show the proof", () => showProof(row), "small")),
      ],
      empty(
        "No evidence against any node",
        "Only signed replication can prove that a node violated the protocol.",
        "check",
      ),
      isGlobal,
    ),
    listing(
      view,
      "Comparison of the replicas",
      "digests",
      [
        column("Node", "node"),
        figure("Log position", "index"),
        figure("Shards compared", "compared"),
        column("Result", "differing", (differing, {compared}) =>
          differing
            ? badge(`${count(differing, "shard")} differing`, "bad")
            : badge(compared ? "agrees" : "not compared"),
        ),
      ],
      empty("No digests yet", "SELECT aerolith.take_digests() makes the nodes compare their rows."),
      isGlobal,
    ),
    listing(
      view,
      "Changes that wait for approval",
      "proposals",
      [
        column("Change", "change", code, "wide"),
        column("ID", "id"),
        column("Approved by", "approved_by"),
        figure("Needed", "needed"),
        column("Proposed", "proposed_at", time),
      ],
      empty("No pending changes", "In byzantine mode, several nodes must approve a change of the cluster."),
      isGlobal,
    ),
  ];
}
