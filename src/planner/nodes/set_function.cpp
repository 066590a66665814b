#include "planner/nodes/set_function.h"

#include "catalog/cold_rows.h"
#include "catalog/foreign_tables.h"
#include "planner/nodes/explainer.h"
#include "planner/physical/parallel_safety.h"

namespace aerolith {

void PhysicalSetFunction::derive() {
    if (!children.empty()) {
        pass_through_columns(child());
        cost = child().cost;
    }
    cost += rows * kRowCost;
}

static SlotNames describe_foreign_scan(const PhysicalSetFunction& node, Explainer& explainer,
                                       ExplainedNode& out) {
    const SetFunctionItem& call = node.items[0];
    const bool is_foreign = call.function == &foreign_scan_routine().set;
    name_node(out, is_foreign ? "Foreign Scan" : "Cold Scan");
    name_target(out, "Relation Name", node.alias, node.alias);
    (void)explainer.printed(call.arguments, {});  // shows the subqueries among the parameters
    const auto sql =
        is_foreign ? call.arguments[ForeignCall::kSql]->value().as<std::string_view>() : "";
    if (explainer.is_verbose() && !sql.empty())
        out.details.emplace_back("Remote SQL", JsonTree::string(std::string(sql)));
    SlotNames names;
    for (const OutputColumn& column : call.columns) names.push_back(column.name);
    return names_for(node, std::move(names));
}

SlotNames PhysicalSetFunction::describe(Explainer& explainer, ExplainedNode& out) const {
    SlotNames names = children.empty() ? SlotNames() : explainer.add(child(), out);
    const bool is_scan = kind == PlanKind::kSetFunction;
    const SetFunction* only = items.size() == 1 ? items[0].function : nullptr;
    if (only == &foreign_scan_routine().set || only == &cold_scan_routine().set)
        return describe_foreign_scan(*this, explainer, out);
    name_node(out, is_scan ? "Function Scan" : "ProjectSet");
    if (is_scan) name_target(out, "Function Name", only ? only->signature.name : alias, alias);
    std::vector<std::string> calls;
    calls.reserve(items.size());
    for (const SetFunctionItem& item : items) {
        calls.push_back(item.function
                            ? fmt::format("{}({})", item.function->signature.name,
                                          fmt::join(explainer.printed(item.arguments, names), ", "))
                            : explainer.print(*item.scalar, names));
    }
    if (is_scan && explainer.is_verbose())
        out.details.emplace_back("Function Call",
                                 JsonTree::string(fmt::format("{}", fmt::join(calls, ", "))));
    for (const SetFunctionItem& item : items)
        for (const OutputColumn& column : item.columns) names.push_back(column.name);
    return names_for(*this, std::move(names));
}

const PhysicalNode* PhysicalSetFunction::pipeline_source() const {
    const bool is_free = is_batched() && all_parallel_safe(items[0].arguments) &&
                         prints_without_catalog(items[0].arguments);
    return is_free ? child().pipeline_source() : nullptr;
}

}  // namespace aerolith
