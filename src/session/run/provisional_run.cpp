#include "session/run/provisional_run.h"

#include "executor/spill/row_spool.h"
#include "planner/physical/plan.h"

namespace aerolith {
namespace {

constexpr std::size_t kMaxHeldRows = 10'000, kMaxHeldBytes = 4u << 20;

/// Holds back the result until no restart is possible.
class HeldRows final : public RowSink {
  public:
    Result<bool> push(Chunk& chunk) override {
        rows_ += chunk.size;
        bytes_ += memory_of(chunk);
        if (rows_ > kMaxHeldRows || bytes_ > kMaxHeldBytes) return read_restart();
        chunks_.push_back(chunk);
        return true;
    }
    Status release(PushTarget& target) {
        for (Chunk& chunk : chunks_)
            if (!TRY(target.push(chunk))) break;
        return {};
    }

  private:
    std::vector<Chunk> chunks_;
    std::size_t rows_ = 0, bytes_ = 0;
};

}  // namespace

bool suits_provisional_snapshot(const PhysicalPlan& plan) {
    constexpr double kMaxCost = 100'000;
    return !plan.snapshot_use.is_unknown && !plan.snapshot_use.has_lasting_effects &&
           plan.cost < kMaxCost && plan.root->rows < kMaxHeldRows / 2;
}

Result<bool> run_provisionally(ExecContext& context, PushTarget& target,
                               const std::function<Status(PushTarget&)>& run) {
    Transaction& transaction = context.transaction;
    const SavepointId mark = transaction.mark_statement();
    auto ctes = context.statement.ctes;
    HeldRows rows;
    Status outcome = transaction.with_provisional_reads([&] { return run(rows); });
    if (outcome.ok() || !is_read_restart(outcome.error())) {
        transaction.keep_statement(mark);
        TRY(rows.release(target));
        TRY(std::move(outcome));
        return true;
    }
    transaction.undo_statement(mark);
    StatementState& statement = context.statement;
    statement.ctes = std::move(ctes);
    statement.events = {};
    statement.queued_keys.clear();
    statement.trigger_state.reset();
    statement.rows_affected = 0;
    // Nothing that the operators have computed at the old snapshot may remain, such as the results of init plans.
    WorkerState fresh;
    fresh.correlations.resize(context.worker.correlations.size());
    fresh.statistics = context.worker.statistics;
    fresh.only_counts_rows = context.worker.only_counts_rows;
    if (fresh.statistics) fresh.statistics->clear();
    context.worker = std::move(fresh);
    return false;
}

}  // namespace aerolith
