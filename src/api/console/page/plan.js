// Displays the output of EXPLAIN (FORMAT JSON) as a tree.
import {h} from "./dom.js";
import {millis, number} from "./format.js";
import {card, column, figure, meter, table} from "./widgets.js";

function title(node) {
  const part = (key, before, after = "") => (node[key] ? before + node[key] + after : "");
  return (
    part("Subplan Name", "", ": ") +
    node["Node Type"] +
    part("Join Type", " (", ")") +
    part("Operation", " (", ")") +
    part("Index Name", " using ") +
    part("Relation Name", " on ") +
    part("Function Name", " on ")
  );
}

// A bar shows the time or the cost of an operator without its inputs.
export function planCard({Plan: root, "Execution Time": time}) {
  const isMeasured = time !== undefined,
    format = isMeasured ? millis : number;
  const total = node => (isMeasured ? node["Actual Total Time"] * node["Actual Loops"] : node["Total Cost"]) || 0;
  const flatten = (node, depth) => [
    {
      ...node,
      depth,
      total: total(node),
      own: Math.max(
        0,
        (node.Plans ?? []).reduce((rest, input) => rest - total(input), total(node)),
      ),
    },
    ...(node.Plans ?? []).flatMap(input => flatten(input, depth + 1)),
  ];
  const operator = (depth, node) =>
    h(
      "div.operator",
      {style: {"--depth": depth}},
      h("strong", title(node)),
      Object.entries(node)
        .filter(([key]) => /(Cond|Filter|Key|Method)$/.test(key))
        .map(([key, value]) => h("code", `${key}: ${[value].flat().join(", ")}`)),
    );
  return card(
    isMeasured ? `Plan, executed in ${millis(time)}` : "Plan",
    table(
      flatten(root, 0),
      [
        column("Operator", "depth", operator, "wide"),
        figure("Estimated rows", "Plan Rows"),
        ...(isMeasured ? [figure("Rows", "Actual Rows"), figure("Loops", "Actual Loops")] : []),
        figure(isMeasured ? "Time" : "Cost", "total", format),
        figure("Own share", "own", own => meter(own, total(root), format(own))),
      ],
      {isSortable: false},
    ),
  );
}
