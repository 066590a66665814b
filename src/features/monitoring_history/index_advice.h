#pragma once

#include "features/monitoring_history/plan_history.h"
#include "functions/set/value_rows.h"

namespace aerolith {
class SessionContext;
}

namespace aerolith::history {

/// Returns the rows of aerolith.index_advice, the greatest gain first. `plans` are those of the session's database.
/// Indexes are proposed only for the plans that `is_visible` accepts.
Result<PendingRows> index_advice(const std::vector<RecordedPlan>& plans,
                                 const std::function<bool(const RecordedPlan&)>& is_visible,
                                 SessionContext& session);

}  // namespace aerolith::history
