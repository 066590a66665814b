// The running and recent jobs of all nodes.
import {query, run, server, tab} from "./client.js";
import {h} from "./dom.js";
import {number, seconds, time} from "./format.js";
import {
  actions,
  badge,
  button,
  card,
  code,
  column,
  confirm,
  empty,
  errorText,
  figure,
  meter,
  note,
  segments,
  table,
} from "./widgets.js";

export const progress = ({done, total, finished}) =>
  !total
    ? number(done || null)
    : finished
      ? `${number(done)} of ${number(total)}`
      : meter(done, total, `${number(done)} of ${number(total)}`);

// Returns the buttons that control a job. The server rejects those that its kind does not support.
export function jobButtons(view, {job, state, kind}) {
  const control = verb => () =>
    run(`${verb} JOB ${BigInt(job)}`, {database: tab.home, isFixed: true}).then(() => view.refresh());
  const cancel = () =>
    confirm(
      {
        title: `Cancel this ${kind} job?`,
        action: "Cancel the job",
        text: h("p", "The job ends and its partial work is cleaned up. It cannot be resumed."),
      },
      control("CANCEL"),
    );
  return [
    state == "running" && button("Pause", control("PAUSE"), "small"),
    state == "paused" && button("Resume", control("RESUME"), "small"),
    ["running", "paused"].includes(state) && button("Cancel", cancel, "small.risky"),
  ];
}

export const jobTable = (view, rows, otherwise) =>
  table(
    rows,
    [
      column("Job", "kind", (kind, {job}) => h("span", {title: `Job ${job}`}, kind)),
      column("Target", "target", (target, {error}) => [code(target || null), errorText(error)], "wide"),
      column("Node", "node"),
      column("State", "state", state => badge(state)),
      figure("Progress", "done", (_, job) => progress(job)),
      column("Started", "started", time),
      figure("Duration", "duration", seconds),
      actions(job => jobButtons(view, job)),
    ],
    {otherwise},
  );

export function jobs(view) {
  const kFilters = {all: () => true, running: job => !job.finished, failed: job => job.state == "failed" || job.error};
  let filter = "all";
  const list = view.live(async () =>
    jobTable(
      view,
      (await query("jobs")).filter(kFilters[filter]),
      empty("No such jobs", "Backups, index builds, schema changes and other long operations appear here."),
    ),
  );
  return [
    !server.isSuperuser && note("Only superusers see the errors of jobs, because an error can quote rows."),
    card(
      "Running and recent jobs",
      list,
      segments(
        {all: "All", running: "Unfinished", failed: "Failed"},
        filter,
        value => ((filter = value), list.refresh()),
      ),
    ),
  ];
}
