#include "planner/nodes/virtual_scan.h"

#include "planner/nodes/explainer.h"

namespace aerolith {

SlotNames PhysicalVirtualScan::describe(Explainer& explainer, ExplainedNode& out) const {
    SlotNames names;
    for (std::int16_t column : output)
        names.push_back(table->columns[static_cast<std::size_t>(column) - 1].name);
    name_node(out, keys.empty() ? "Seq Scan" : "Index Scan");
    name_target(out, "Relation Name", table->name, alias);
    add_conditions(out, "Filter", explainer.printed(filter, names));
    return names;
}

}  // namespace aerolith
