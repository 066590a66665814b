#pragma once

#include "planner/hints/plan_hints.h"
#include "planner/physical/access_path.h"
#include "planner/physical/path_search.h"

namespace aerolith {

/// The ways of reading one table that its hint allows, or without one the settings enable_*.
class ScanRules {
  public:
    ScanRules(const LogicalScan& scan, const PathSearch& search);

    bool allows(const AccessPath& path, bool is_reversed) const;
    bool allows_index_only() const {
        return hint_ ? hint_->allows(Hint::kIndexOnlyScan) : methods_.index_only_scan;
    }
    /// Adds the paths that are worth considering only because others are forbidden.
    void add_substitutes(const ConditionList& conditions, const Estimator& estimator,
                         std::vector<AccessPath>& paths) const;

  private:
    /// Null stands for the table's key.
    bool allows(const IndexDescriptor* index) const;
    bool allows(const RowSearch& search) const;

    const LogicalScan& scan_;
    const PlanMethods& methods_;
    const Hint* hint_ = nullptr;
};

}  // namespace aerolith
