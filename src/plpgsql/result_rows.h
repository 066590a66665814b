#pragma once

#include "executor/spill/row_spool.h"
#include "plpgsql/program.h"

namespace aerolith::plpgsql {

/// Appends rows to the result of a set-returning function, converting them to its result types.
class ResultRows final : public RowSink {
  public:
    /// For a SQL function, `given` lists the columns of its final query.
    explicit ResultRows(Activation& function, std::vector<RowTypeField> given = {})
        : function_(function), given_(std::move(given)) {}

    /// Fails unless `columns` is the number of the function's result columns.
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
