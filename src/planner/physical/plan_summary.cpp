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
    std::string text;
    describe_safely([&] {
        const auto lines = format_plan(explain_plan(plan, false, count, summarize_expr), {});
        text = clip_text(fmt::to_string(fmt::join(lines, "\n")), kMaxBytes);
    });
    return text;
}

bool describe_safely(const std::function<void()>& describe) {
    bool threw = false;
    return guarded(threw,
                   [&]() -> Status {
                       // A failure disarms the meter, so the statement's own must not be used. Without any meter, the types that are
                       // printed would never be freed.
                       std::optional<StatementMeter> meter;
                       std::optional<StatementMeter::Scope> scope;
                       if (const StatementMeter* running = StatementMeter::running())
                           scope.emplace(meter.emplace(running->use()));
                       describe();
                       return {};
                   })
        .ok();
}

}  // namespace aerolith
