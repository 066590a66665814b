#include "executor/operators/correlated_loop.h"

#include "common/statement_boundary.h"
#include "executor/parallel/restricted_eval.h"

namespace aerolith {
namespace {

/// A dry run works on incomplete data, and can reach rows that the statement must not see. Like a parallel worker, it
/// therefore calls no user-defined function and has no effect on the session. Its work is limited too.
class DryRunEval final : public RestrictedEval {
  public:
    DryRunEval(EvalContext& session, const ReadBatcher& batcher)
        : session_(session), batcher_(batcher) {
        format_ = &session.format();
        statement_time_ = session.statement_time();
    }

    void begin_row() { steps_ = 0; }
    bool is_exhausted() const { return steps_ > kMaxSteps; }

    Status check_interrupts() override {
        if (std::exchange(misses_, batcher_.misses()) != batcher_.misses()) steps_ = 0;
        if (++steps_ > kMaxSteps || batcher_.is_full()) return not_in_dry_run();
        return session_.check_interrupts();
    }
    std::int64_t clock_time() override { return session_.clock_time(); }
    std::string current_user() override { return session_.current_user(); }
    Result<std::string> setting(std::string_view name, bool missing_ok) override {
        return session_.setting(name, missing_ok);
    }

  private:
    /// The number of batches of rows after which a dry run that finds no read gives up.
    static constexpr std::size_t kMaxSteps = 1024;

    EvalContext& session_;
    const ReadBatcher& batcher_;
    std::uint64_t misses_ = 0;
    std::size_t steps_ = 0;
};

}  // namespace

Error not_in_dry_run() {
    return Error(SqlState::kFeatureNotSupported, "cannot perform this operation in a dry run");
}

Status with_dry_run_context(ExecContext& context, ReadBatcher& batcher,
                            const std::function<Status(ExecContext&)>& work) {
    DryRunEval eval(context.eval, batcher);
    ExecContext dry{
        context.transaction, context.snapshot, eval, context.temp, {context.node.row_ids}};
    dry.session.catalog = context.session.catalog;
    dry.settings = context.settings;
    dry.statement.variables =
        context.statement.variables ? context.statement.variables : &context.statement.parameters;
    dry.worker.correlations = context.worker.correlations;
    dry.worker.dry_run_for = &batcher;
    bool threw = false;
    return guarded(threw, [&] { return work(dry); });
}

// The statement raises the errors of the rows that it really reaches.
Status DryRunLoop::dry_run() {
    if (next_ >= iterations_) return {};
    Status status = with_dry_run_context(
        context_, batcher_, [this](ExecContext& dry) { return dry_run_later_iterations(dry); });
    if (status.ok() || status.error().state() == SqlState::kInternalError) return status;
    next_ = iterations_;
    return {};
}

Status DryRunLoop::dry_run_later_iterations(ExecContext& dry) {
    std::vector<bool>& is_predicted = progress_.is_predicted;
    if (std::exchange(progress_.evictions, batcher_.evictions()) != batcher_.evictions())
        is_predicted.clear();
    is_predicted.resize(iterations_);
    auto& eval = static_cast<DryRunEval&>(dry.eval);
    if (dry.worker.correlations.size() < correlation_count_)
        dry.worker.correlations.resize(correlation_count_);
    // Operators keep results between runs. A tree that has seen incomplete data is therefore used for one pass only.
    OperatorPtr tree;
    CallbackTarget target([this](const Chunk& chunk) { return chunk.size == 0 || !stops_early_; });
    for (std::size_t row = next_; row < iterations_ && !batcher_.is_full(); ++row) {
        const PhysicalNode* plan = is_predicted[row] ? nullptr : plan_of(row);
        if (!plan) continue;
        const std::uint64_t misses = batcher_.misses();
        assign(row, dry);
        // Operators may keep what they have computed from the statement's parameters.
        if (!tree || varies_parameters_) tree = make_operator_tree(*plan, dry);
        eval.begin_row();
        if (Status status = tree->run(target); !status.ok()) {
            if (status.error().state() == SqlState::kInternalError) return status;
            TRY(context_.eval.check_interrupts());
            tree.reset();  // an operator need not be able to run again after an error
        }
        is_predicted[row] = misses == batcher_.misses() && !batcher_.is_full();
        if (eval.is_exhausted()) break;
    }
    return {};
}

static bool has_gather(const PhysicalNode& plan) {
    return plan.kind == PlanKind::kGather ||
           std::ranges::any_of(plan.children, [](const auto& child) { return has_gather(*child); });
}

bool reads_few_rows(const PhysicalNode& plan) {
    constexpr double kMaxCost = 5000;  // microseconds
    return plan.cost <= kMaxCost && !has_gather(plan);
}

}  // namespace aerolith
