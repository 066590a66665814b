import {action, addHeadings, byId, element, parseExact, request} from "./common.js";

const kPageSize = 20;
const pathOf = name => `collections/${encodeURIComponent(name)}`;
let latestView = null;

export async function listCollections() {
  const {collections} = await request("collections");
  byId("names").replaceChildren();
  if (!collections.length) element(byId("names"), "span", "None yet.", {className: "faint"});
  for (const {name} of collections)
    element(byId("names"), "button", name, {className: "link", onclick: action(() => open(name))});
}

function open(name) {
  byId("filter").value = "";
  return show({name, cursors: []});
}

// Displays a page of documents. `view.cursors` has the cursor of each page after the first, up to this one.
async function show(view) {
  const {name, filter, cursors} = latestView = view;
  const [{documents, next}, statistics] = await Promise.all([
    request(`${pathOf(name)}/query`, {filter, limit: kPageSize, after: cursors.at(-1)}),
    view.statistics ?? request(pathOf(name))]); // Statistics count all documents, so turning a page reuses them.
  if (view != latestView) return;
  for (const link of byId("names").children) link.ariaCurrent = link.textContent == name;
  byId("collection").hidden = false;
  byId("editor").hidden = true;
  byId("collection-name").textContent = name;
  byId("statistics").textContent = `documents: ${statistics.documents} \u00b7 indexes: ${statistics.indexes.length}`;
  const table = byId("documents");
  table.replaceChildren();
  addHeadings(table, documents.length ? ["ID", "version", "document"] : ["No documents."]);
  for (const stored of documents) {
    const row = table.insertRow();
    element(element(row, "td"), "button", stored.id, {className: "link", onclick: () => edit(view, stored)});
    element(row, "td", stored.version);
    element(element(row, "td"), "code", JSON.stringify(stored.document).slice(0, 300));
  }
  const turnTo = cursors => action(() => show({...view, cursors, statistics}));
  Object.assign(byId("previous"), {disabled: !cursors.length, onclick: turnTo(cursors.slice(0, -1))});
  Object.assign(byId("next"), {disabled: !next, onclick: turnTo([...cursors, next])});
  byId("search").onsubmit = action(() => show({name, filter: parseExact(byId("filter").value || "{}"), cursors: []}));
  byId("new-document").onclick = () => edit(view, {id: "", document: {}});
}

function edit(view, {id, etag, document}) {
  // The ID is sent in the body, because a browser would resolve ".." in a path to the collection itself.
  async function write(operation) {
    const target = etag ? {id, if_match: etag} : {id: byId("document-id").value};
    await request(`${pathOf(view.name)}/batch`, {operations: [{...operation, ...target}]});
    await show({...view, statistics: null});
  }
  Object.assign(byId("document-id"), {value: id, disabled: Boolean(etag)});
  byId("document").value = JSON.stringify(document, null, 2);
  byId("delete").hidden = !etag;
  byId("delete").onclick = action(() => confirm(`Delete the document "${id}"?`) && write({op: "delete"}));
  byId("editor").onsubmit = action(() => {
    if (!JSON.rawJSON) throw new Error("This browser cannot save numbers exactly. Use a newer version.");
    return write({op: etag ? "put" : "insert", document: parseExact(byId("document").value)});
  });
  byId("editor").hidden = false;
  byId(etag ? "document" : "document-id").focus();
}

byId("create").onsubmit = action(async () => {
  const name = byId("new-name").value;
  await request("collections", {name});
  byId("create").reset();
  await listCollections();
  await open(name);
});
