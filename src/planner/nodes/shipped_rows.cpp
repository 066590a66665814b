#include "planner/nodes/shipped_rows.h"

#include "planner/nodes/explainer.h"

namespace aerolith {

SlotNames PhysicalShippedRows::describe(Explainer&, ExplainedNode& out) const {
    name_node(out, "Result");
    return names_for(*this);
}

}  // namespace aerolith
