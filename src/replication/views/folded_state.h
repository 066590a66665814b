#pragma once

#include "planner/incremental/incremental_query.h"

namespace aerolith {

/// The transition state of one IncrementalAggregate::Kind::kFolded aggregate for one group.
class FoldedState {
  public:
    FoldedState(const IncrementalAggregate& aggregate, EvalContext& eval);

    /// Adds `count` rows whose arguments are `packed` by pack_values().
    Status add(std::string_view packed, std::int64_t count);
    Result<Value> result() const;
    /// Returns the stored form, which is never empty.
    std::string encode() const;
    /// REQUIRES: the state is the initial one.
    Status decode(std::string_view stored);

  private:
    const IncrementalAggregate& aggregate_;
    const AggregateSpec& spec_;
    EvalContext& eval_;
    Arena arena_{1024};
    std::byte* const state_;
};

}  // namespace aerolith
