// Builds elements. Strings may come from any client of the database, so they become text nodes and never markup.

// Returns an element. `name` is a tag with optional classes, as in "td.number". Children may be nested in arrays, and
// those that are null or false are skipped. A plain object in first place sets properties.
export function h(name, ...children) {
  const [tag, ...classes] = name.split(".");
  const element = document.createElement(tag);
  if (children[0]?.constructor === Object) {
    const {style, ...properties} = children.shift();
    Object.assign(element, properties);
    for (const [key, value] of Object.entries(style ?? {})) element.style.setProperty(key, value);
  }
  element.classList.add(...classes.filter(Boolean));
  return fill(element, children);
}

export function fill(element, ...children) {
  element.replaceChildren(...children.flat(Infinity).filter(child => child != null && child !== false));
  return element;
}

const kIcons = {
  overview: "M3 12h4l3-7 4 14 3-7h4",
  sessions:
    "M9 11a3.5 3.5 0 1 0 0-7 3.5 3.5 0 0 0 0 7M2.5 20a6.5 6.5 0 0 1 13 0" +
    "M16 4.5a3.5 3.5 0 0 1 0 6M18 14.5a6.5 6.5 0 0 1 3.5 5.5",
  statements: "M4 6h16M4 12h11M4 18h6",
  tuning: "M4 7h16M4 17h16M9 4v6M15 14v6",
  jobs: "M12 21a9 9 0 1 0 0-18 9 9 0 0 0 0 18M12 7v5l3 2",
  databases: "M4 6c0-4 16-4 16 0s-16 4-16 0v12c0 4 16 4 16 0V6M4 12c0 4 16 4 16 0",
  editor: "M3 4h18v16H3zM7 9l3 3-3 3M13 15h4",
  nodes: "M3 4h18v7H3zM3 13h18v7H3zM7 7.5h1M7 16.5h1",
  shards: "M4 4h7v7H4zM13 4h7v7h-7zM4 13h7v7H4zM13 13h7v7h-7z",
  backups: "M3 4h18v5H3zM5 9v11h14V9M10 13h4",
  feeds: "M3 8h16l-4-4M21 16H5l4 4",
  tenants: "M4 21V4h10v17M14 10h6v11M2 21h20M8 8h2M8 12h2M8 16h2",
  evidence: "M12 3l8 3v6c0 5-4 8-8 9-4-1-8-4-8-9V6zM9 12l2 2 4-4",
  lock: "M5 11h14v10H5zM8 11V7a4 4 0 0 1 8 0v4",
  alert: "M12 4l9 16H3zM12 10v4M12 17v.1",
  empty: "M3 13l3-8h12l3 8v6H3zM3 13h5l1 3h6l1-3h5",
  check: "M12 21a9 9 0 1 0 0-18 9 9 0 0 0 0 18M8 12l3 3 5-6",
  theme: "M20 14a8 8 0 1 1-10-10 7 7 0 0 0 10 10",
  leave: "M10 4H4v16h6M9 12h12l-4-4M21 12l-4 4",
  close: "M6 6l12 12M18 6L6 18",
};

export function icon(name) {
  const create = tag => document.createElementNS("http://www.w3.org/2000/svg", tag);
  const svg = create("svg");
  svg.setAttribute("viewBox", "0 0 24 24");
  svg.ariaHidden = true;
  svg.appendChild(create("path")).setAttribute("d", kIcons[name]);
  return svg;
}

const scripts = new Map();
// The content security policy accepts the address of a script only from a Trusted Types policy.
const rules = {createScriptURL: name => `console/${name}`};
const libraries = globalThis.trustedTypes?.createPolicy("libraries", rules) ?? rules;

// Loads libraries that are not modules, once and in order.
export async function loadScripts(...names) {
  for (const name of names) {
    if (!scripts.has(name)) {
      scripts.set(
        name,
        new Promise((onload, reject) => {
          const onerror = () => (scripts.delete(name), reject(new Error(`Could not load ${name}.`)));
          document.head.append(h("script", {src: libraries.createScriptURL(name), onload, onerror}));
        }),
      );
    }
    await scripts.get(name);
  }
}

// Returns an object whose properties are kept in sessionStorage or localStorage.
export const stored = storage =>
  new Proxy(
    {},
    {
      get: (_, key) => JSON.parse(storage.getItem(key)) ?? undefined,
      set: (_, key, value) => (storage.setItem(key, JSON.stringify(value ?? null)), true),
    },
  );
