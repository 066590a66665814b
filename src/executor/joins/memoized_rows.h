#pragma once

#include <unordered_map>

#include "executor/operator.h"
#include "executor/spill/memory_budget.h"

namespace aerolith {

/// Caches the rows of the inner side of a nested loop by the values of its parameters, like PostgreSQL's Memoize. The
/// cache is emptied when it exceeds `hash_mem_bytes`.
class MemoizedRows {
  public:
    /// `inner` must return the same rows whenever its parameters are the same.
    MemoizedRows(Operator& inner, const ExecContext& context)
        : inner_(inner), budget_(context.settings.hash_mem_bytes) {}

    /// Pushes the rows for the parameters in row `row` of `parameters`, which the caller has also
    /// assigned to the correlation parameters.
    Status run(const std::vector<Vector>& parameters, std::size_t row, PushTarget& target);

  private:
    Operator& inner_;
    MemoryBudget budget_;
    std::unordered_map<std::string, std::vector<Chunk>> results_;
    std::size_t bytes_ = 0;
};

}  // namespace aerolith
