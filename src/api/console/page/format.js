// Formats values for display. Null and undefined become a dash. Times are seconds since the Unix epoch.

const orDash = format => value => (value == null ? "–" : format(value));

export const number = orDash(value =>
  value.toLocaleString("en", Math.abs(value) < 100 ? {maximumSignificantDigits: 3} : {maximumFractionDigits: 0}),
);

const scaled = steps =>
  orDash(value => {
    const [size, unit] = steps.findLast(([size]) => Math.abs(value) >= size) ?? steps[0];
    return value ? `${number(value / size)} ${unit}` : "0";
  });

export const bytes = scaled([
  [1, "B"],
  [2 ** 10, "kB"],
  [2 ** 20, "MB"],
  [2 ** 30, "GB"],
  [2 ** 40, "TB"],
]);
const kLongUnits = [
  [86400, "d"],
  [3600, "h"],
  [60, "min"],
  [1, "s"],
];
const shortDuration = scaled([
  [1e-6, "µs"],
  [1e-3, "ms"],
  [1, "s"],
]);
export const seconds = orDash(value => {
  if (value < 60) return shortDuration(value);
  const [[size, unit], [smallSize, smallUnit]] = kLongUnits.filter(([size]) => value >= size);
  const rest = Math.floor((value % size) / smallSize);
  return `${Math.floor(value / size)} ${unit}${rest ? ` ${rest} ${smallUnit}` : ""}`;
});
export const millis = orDash(value => seconds(value / 1000));
export const age = orDash(value => (value < 1 ? "just now" : `${seconds(Math.round(value))} ago`));

const local = options => orDash(time => new Date(time * 1000).toLocaleString("en", {hourCycle: "h23", ...options}));
export const day = local({month: "short", day: "numeric"});
export const clock = local({hour: "2-digit", minute: "2-digit"});
export const time = local({month: "short", day: "numeric", hour: "2-digit", minute: "2-digit", second: "2-digit"});

export const count = (amount, noun, plural = `${noun}s`) => `${number(amount)} ${amount == 1 ? noun : plural}`;
export const sum = (rows, key) => rows.reduce((total, row) => total + (row[key] ?? 0), 0);

// Returns a Map from each value of `key` to its rows.
export function groupBy(rows, key) {
  const groups = new Map();
  for (const row of rows) groups.get(row[key])?.push(row) ?? groups.set(row[key], [row]);
  return groups;
}
