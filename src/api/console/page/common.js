export const byId = id => document.getElementById(id);

// Appends an element. Strings come from the database, so they are inserted as text and never as markup.
export function element(parent, tag, text = "", properties = {}) {
  return Object.assign(parent.appendChild(document.createElement(tag)), {textContent: text}, properties);
}

export function addHeadings(table, names) {
  const row = table.insertRow();
  for (const name of names) element(row, "th", name);
}

// Returns an event handler that runs `work` and displays its error.
export const action = work => async event => {
  event?.preventDefault();
  byId("error").hidden = true;
  try {
    await work();
  } catch ({code, message, details, hint}) {
    const lines = [code ? `${code}: ${message}` : message, details, hint];
    Object.assign(byId("error"), {textContent: lines.filter(Boolean).join("\n"), hidden: false});
  }
};

// Parses JSON. A number that JavaScript would change keeps its source text, so that saving a document preserves it.
export const parseExact = text => JSON.parse(text, (key, value, context) => {
  if (typeof value != "number" || !context || String(value) == context.source) return value;
  return JSON.rawJSON(context.source);
});

// The password is kept only in this variable, so reloading the page logs out.
let authorization = "";

export function setLogin(user, password) {
  authorization = "Basic " + btoa(String.fromCharCode(...new TextEncoder().encode(`${user}:${password}`)));
}

// Sends a POST request, or a GET request without `body`. Returns the response, and throws it if it is an error.
export async function request(path, body, signal) {
  const response = await fetch(`/api/v1/${path}`, {
    method: body ? "POST" : "GET", body: JSON.stringify(body), signal, credentials: "omit", cache: "no-store",
    headers: {authorization, "content-type": "application/json"}});
  const result = parseExact(await response.text() || "null");
  if (!response.ok) throw result ?? new Error(`HTTP status ${response.status}`);
  return result;
}
