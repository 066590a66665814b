#include "planner/physical/plan_summary.h"

#include "common/clip_text.h"
#include "common/scoped_value.h"
#include "common/statement_boundary.h"
#include "common/unmetered.h"
#include "planner/physical/explain_format.h"

namespace aerolith {

[[gnu::noinline]] bool& summarizes_expressions() {
    thread_local bool is_set = false;
    return is_set;
}

std::string summarize_plan(const PhysicalPlan& plan) {
    constexpr std::size_t kMaxNodes = 200, kMaxBytes = 8192;
    const Unmetered unmetered;
    const ScopedValue<bool> summary(summarizes_expressions(), true);
    std::set<const PhysicalNode*> nodes;
    const auto count = [&](const PhysicalNode& node) -> std::optional<Measured> {
        nodes.insert(&node);
        if (nodes.size() <= kMaxNodes) return std::nullopt;
        throw StatementFailure{Error(SqlState::kStatementTooComplex, "the plan is too large")};
    };
    bool threw = false;
    const Result<std::string> text = guarded(threw, [&]() -> Result<std::string> {
        return fmt::to_string(fmt::join(format_plan(explain_plan(plan, false, count), {}), "\n"));
    });
    return text.ok() ? std::string(clip_text(*text, kMaxBytes)) : std::string();
}

}  // namespace aerolith
