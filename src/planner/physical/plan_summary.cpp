#include "planner/physical/plan_summary.h"

#include "common/clip_text.h"
#include "common/statement_boundary.h"
#include "common/statement_meter.h"
#include "planner/physical/explain_format.h"

namespace aerolith {

std::string summarize_plan(const PhysicalPlan& plan) {
    constexpr std::size_t kMaxNodes = 200, kMaxBytes = 8192;
    std::set<const PhysicalNode*> nodes;
    const auto count = [&](const PhysicalNode& node) -> std::optional<Measured> {
        nodes.insert(&node);
        if (nodes.size() <= kMaxNodes) return std::nullopt;
        throw StatementFailure{Error(SqlState::kStatementTooComplex, "the plan is too large")};
    };
    bool threw = false;
    const Result<std::string> text = guarded(threw, [&]() -> Result<std::string> {
        // A failure disarms the meter, so the statement's own must not be used. Without any meter, the types that are
        // printed would never be freed.
        std::optional<StatementMeter> meter;
        std::optional<StatementMeter::Scope> scope;
        if (const StatementMeter* running = StatementMeter::running())
            scope.emplace(meter.emplace(running->use()));
        return fmt::to_string(
            fmt::join(format_plan(explain_plan(plan, false, count, summarize_expr), {}), "\n"));
    });
    return text.ok() ? std::string(clip_text(*text, kMaxBytes)) : std::string();
}

}  // namespace aerolith
