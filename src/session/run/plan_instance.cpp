#include "session/run/plan_instance.h"

#include "common/fast_paths.h"
#include "executor/operators/reusable.h"
#include "planner/physical/plan.h"
#include "types/range/user_order.h"
#include "types/user_defined/transient_key.h"

namespace aerolith {

Status PlanInstance::run(PushTarget& target) {
    const TransientKeyScope keys;
    const auto run_tree = [&](Operator& root) {
        return catch_bound_failure([&] { return root.run(target); });
    };
    // Instrumented operators differ from the normal ones, so they are never kept.
    if (context_->worker.statistics || !std::exchange(has_run_, true) ||
        !is_enabled(FastPath::kOperatorReuse))
        return run_tree(*make_operator_tree(*plan_->root, *context_));
    if (kept_) count_hit(FastPath::kOperatorReuse);
    // Move the tree out, so that a failure destroys it in whatever state it is left.
    OperatorPtr tree = kept_ ? std::move(kept_) : make_operator_tree(*plan_->root, *context_);
    TRY(run_tree(*tree));
    if (!is_reusable_) is_reusable_ = can_reuse(*tree);
    if (*is_reusable_) {
        end_statement_of(*tree);
        kept_ = std::move(tree);
    }
    return {};
}

}  // namespace aerolith
