#pragma once

#include "features/monitoring_history/history_records.h"

namespace aerolith::history {

/// One plan of a statement, over all nodes and the whole history.
struct RecordedPlan {
    PlanKey key;
    PlanDescription description = {};  ///< empty if it has been deleted to save space
    PlanPeriod total = {};
    std::vector<PlanPeriod> periods = {};
    bool is_current = false;  ///< no other plan of the statement has run since
    bool is_replaced =
        false;  ///< another plan of the statement was first used after the last use of this one
    /// If the plan is a regression: the earlier plan, and how many times as long this one takes.
    std::uint64_t better_plan = 0;
    double slowdown = 0;
};

/// Returns the plans that were used since `earliest`, sorted by key. `uses` and `texts` have the records of the kinds
/// kPlanUses and kPlanTexts.
std::vector<RecordedPlan> recorded_plans(Records uses, Records texts, std::int64_t earliest);

}  // namespace aerolith::history
