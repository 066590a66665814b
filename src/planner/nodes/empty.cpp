#include "planner/nodes/empty.h"

#include "planner/nodes/explainer.h"

namespace aerolith {

SlotNames PhysicalEmpty::describe(Explainer&, ExplainedNode& out) const {
    name_node(out, "Result");
    return {};
}

}  // namespace aerolith
