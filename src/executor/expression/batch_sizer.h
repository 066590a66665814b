#pragma once

#include <algorithm>

#include "executor/expression/slices.h"
#include "executor/operator.h"
#include "planner/logical/expr.h"

namespace aerolith {

/// Chooses how many rows an operator evaluates at once. Volatile functions must not be called for rows that the target
/// will not consume. If StatementState::in_turn is set, they must also not be called before the side effects of the
/// preceding rows have happened.
class BatchSizer {
  public:
    BatchSizer(bool is_volatile, const ExecContext& context)
        : is_volatile_(is_volatile), in_turn_(context.statement.in_turn) {}
    BatchSizer(const std::vector<ExprPtr>& exprs, const ExecContext& context)
        : BatchSizer(std::ranges::any_of(exprs,
                                         [](const ExprPtr& expr) {
                                             return volatility_of(*expr) == Volatility::kVolatile;
                                         }),
                     context) {}

    bool is_volatile() const { return is_volatile_; }
    bool is_row_at_a_time() const { return is_volatile_ && in_turn_; }
    /// Returns the size of the next batch, between 1 and `left`, the number of remaining rows. REQUIRES: left > 0.
    std::size_t next(const PushTarget& target, std::size_t left) const {
        if (!is_volatile_) return left;
        return in_turn_ ? 1
                        : static_cast<std::size_t>(std::min<std::uint64_t>(target.wanted(), left));
    }
    /// Returns true if `failure`, raised while evaluating a batch of `rows` rows, may come from a row that the target
    /// will never consume, for example because of a LIMIT. The caller then retries with fewer rows.
    bool should_retry(const Error& failure, const PushTarget& target, std::size_t rows) const {
        return !is_volatile_ && rows > 1 && target.wanted() < rows && is_data_exception(failure);
    }
    static bool is_data_exception(const Error& failure) {
        return code_of(failure.diagnostic()).starts_with("22");
    }
    /// Calls `step(Chunk&)` for successive batches of `rows`. Stops and returns false when `step` returns false.
    template <typename Step>
    Result<bool> each_part(Chunk& rows, const PushTarget& target, Step step) const {
        for (std::size_t from = 0; from < rows.size;) {
            const std::size_t count = next(target, rows.size - from);
            if (count == rows.size) return step(rows);
            Chunk part = rows_between(rows, from, from + count);
            if (!TRY(step(part))) return false;
            from += count;
        }
        return true;
    }

  private:
    bool is_volatile_;
    bool in_turn_;
};

/// A target that passes all rows to `Status step(Chunk&)`, in the batches that a BatchSizer chooses.
template <class Step>
class PacedSink final : public RowSink {
  public:
    PacedSink(const BatchSizer& pace, Step step) : pace_(pace), step_(std::move(step)) {}
    Result<bool> push(Chunk& chunk) override {
        return pace_.each_part(chunk, *this, [this](Chunk& part) -> Result<bool> {
            TRY(step_(part));
            return true;
        });
    }

  private:
    const BatchSizer& pace_;
    Step step_;
};

}  // namespace aerolith
