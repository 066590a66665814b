// Talks to the server, which offers nothing but a login and SQL. See README.md for the protocol.
import {stored} from "./dom.js";

// The state of this browser tab that survives a reload: ticket, role, home (the login's database), database and range.
export const tab = stored(sessionStorage);
// `readsLocally` is set while the node has no leader. `clockOffset` is the server's time minus the browser's.
export const server = {readsLocally: false, clockOffset: 0, isSuperuser: false, seesAll: false};
export const now = () => Date.now() / 1000 + server.clockOffset;

async function post(endpoint, options, authorization, body, signal) {
  const search = new URLSearchParams({...options, ...(server.readsLocally && {local: ""})});
  const response = await fetch(`console/api/${endpoint}?${search}`, {
    method: "POST",
    body: JSON.stringify(body),
    signal,
    credentials: "omit",
    headers: {authorization},
  }).catch(error => {
    throw signal?.aborted
      ? error
      : {message: "This node is not responding.", hint: "Open the console of another node."};
  });
  const result = await response.json().catch(() => null);
  signal?.throwIfAborted();
  if (response.ok && (result || endpoint == "logout")) return result;
  throw {message: `The request failed with HTTP status ${response.status}.`, ...result, status: response.status};
}

let reads = new AbortController();

// Cancels the running calls of query() and queryIn(). A read that waits for a leader would otherwise keep one of the
// few connections that a browser opens to a server.
export function cancelReads() {
  reads.abort(new DOMException("The query was interrupted. Try again.", "AbortError"));
  reads = new AbortController();
}

// Returns why the node is not ready, or an empty string.
export async function checkReady() {
  const response = await fetch("ready").catch(() => null);
  const reason = response?.ok === false ? (await response.text()).trim() : "";
  const hasNoLeader = /no known leader/.test(reason);
  if (hasNoLeader && !server.readsLocally) cancelReads();
  server.readsLocally = hasNoLeader;
  return reason;
}

export async function logIn(role, password, database) {
  await checkReady();
  const pair = String.fromCharCode(...new TextEncoder().encode(`${role}:${password}`));
  const {ticket} = await post("login", {database, fixed: ""}, `Basic ${btoa(pair)}`);
  Object.assign(tab, {ticket, role, database, home: database});
}

export async function logOut() {
  await post("logout", {}, `Bearer ${tab.ticket}`).catch(() => {});
  sessionStorage.clear();
  location.reload();
}

// Runs SQL in a new session, and returns {results, notices}. With `parameters` it must be a single statement.
export async function run(sql, {database = tab.database, isFixed, parameters, maxRows, signal} = {}) {
  try {
    const body = {sql, parameters, max_rows: maxRows};
    return await post("sql", {database, ...(isFixed && {fixed: ""})}, `Bearer ${tab.ticket}`, body, signal);
  } catch (error) {
    if (error.status == 401 && error.code == "28P01" && tab.ticket) {
      Object.assign(tab, {ticket: null, hasExpired: true});
      location.reload();
    }
    throw error;
  }
}

export const kNumberTypes = new Set([20, 21, 23, 26, 700, 701, 1700]);
const kBoolean = 16,
  kJson = 114,
  kTimestamp = 1184;

function decode(text, type) {
  if (text == null) return null;
  if (type == kBoolean) return text == "t";
  if (type == kJson) return JSON.parse(text);
  if (type == kTimestamp) return Date.parse(`${text.replace(" ", "T")}:00`) / 1000;
  return kNumberTypes.has(type) ? Number(text) : text;
}

const queries = fetch("console/queries.sql")
  .then(response => response.text())
  .then(text => Object.fromEntries([...text.matchAll(/^-- name: (\w+).*\n([^]*?);$/gm)].map(match => match.slice(1))));

// Runs one statement with the console's fixed settings, and returns its rows as objects.
export async function rowsOf(database, sql, parameters, signal) {
  const {
    results: [{columns, rows, truncated}],
  } = await run(sql, {database, parameters, isFixed: true, maxRows: 100000, signal});
  if (truncated) throw new Error("The result is too large for the console.");
  return rows.map(row => Object.fromEntries(columns.map(({name, type}, i) => [name, decode(row[i], type)])));
}

// Runs a statement of queries.sql in `database`.
export const queryIn = async (database, name, ...parameters) =>
  rowsOf(database, (await queries)[name], parameters, reads.signal);
// Like query(), for a statement that changes something. It is never cancelled.
export const command = async (name, ...parameters) => rowsOf(tab.home, (await queries)[name], parameters);
// Like queryIn(), for a statement whose result is the same in all databases.
export const query = (name, ...parameters) => queryIn(tab.home, name, ...parameters);
