#pragma once

#include "executor/spill/row_spool.h"
#include "session/routines/plpgsql/program.h"

namespace aerolith::plpgsql {

/// Adds rows to the result of a function that returns a set, in the types it has.
class ResultRows final : public RowSink {
  public:
    /// `given`: of a SQL function, the columns of its query.
    explicit ResultRows(Activation& function, std::vector<RowTypeField> given = {})
        : function_(function), given_(std::move(given)) {}

    Status check(std::size_t columns) const;
    Status add(std::vector<Value> row);
    Result<bool> push(Chunk& chunk) override;

  private:
    bool is_whole(const Chunk& chunk) const;
    bool is_reshaped(const Chunk& chunk) const;
    Result<std::vector<Value>> reshaped(const Chunk& chunk, std::size_t at) const;

    Activation& function_;
    const std::vector<RowTypeField> given_;
};

}  // namespace aerolith::plpgsql
