import {addHeadings, element} from "./common.js";

const number = value => value?.toLocaleString("en", {maximumFractionDigits: 2}) ?? "";

function title(node) {
  const part = (key, before, after = "") => node[key] ? before + node[key] + after : "";
  return part("Subplan Name", "", ": ") + node["Node Type"] + part("Join Type", " (", ")") + part("Operation", " (", ")")
    + part("Index Name", " using ") + part("Relation Name", " on ") + part("Function Name", " on ");
}

// Displays the output of EXPLAIN (FORMAT JSON) as a tree. A bar shows the time or cost of a node without its inputs.
export function showPlan(parent, {Plan: root, "Execution Time": time}) {
  const isMeasured = time !== undefined;
  const total = node => (isMeasured ? node["Actual Total Time"] * node["Actual Loops"] : node["Total Cost"]) || 0;
  element(parent, "h2", isMeasured ? `Plan, executed in ${number(time)} ms` : "Plan");
  const table = element(parent, "table", "", {className: "plan"});
  addHeadings(table, ["operator", "estimated rows", ...isMeasured ? ["rows", "loops", "ms"] : ["cost"], "own share"]);

  function addNode(node, depth) {
    const row = table.insertRow(), inputs = node.Plans ?? [], cell = element(row, "td");
    cell.style.paddingLeft = `${20 * depth}px`;
    element(cell, "strong", title(node));
    for (const [key, value] of Object.entries(node)) {
      if (/(Cond|Filter|Key|Method)$/.test(key))
        element(cell, "code", `${key}: ${[value].flat().join(", ")}`, {className: "faint"});
    }
    const measured = isMeasured ? [node["Actual Rows"], node["Actual Loops"]] : [];
    for (const value of [node["Plan Rows"], ...measured, total(node)]) element(row, "td", number(value));
    const own = inputs.reduce((rest, input) => rest - total(input), total(node));
    element(element(row, "td"), "progress", "", {max: total(root) || 1, value: Math.max(0, own)});
    for (const input of inputs) addNode(input, depth + 1);
  }
  addNode(root, 0);
}
