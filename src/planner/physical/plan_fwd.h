#pragma once

// For headers that only pass plans on: plan.h includes every kind of plan node.
#include <memory>

namespace aerolith {

struct PhysicalNode;
struct PhysicalPlan;
struct PhysicalScan;

using PhysicalPlanPtr = std::shared_ptr<const PhysicalPlan>;

}  // namespace aerolith
