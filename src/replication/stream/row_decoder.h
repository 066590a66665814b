#pragma once

#include "executor/rows/table_format.h"
#include "replication/stream/change.h"

namespace aerolith {

/// Decodes the recorded rows of one definition of a table.
class ChangeRowDecoder {
  public:
    /// Fails with XX001 if a column's type is not registered.
    static Result<ChangeRowDecoder> of(RelationPtr table);

    const RelationPtr& table() const { return table_; }
    /// Replaces the values of `out`. Fails with XX001 if `row` does not match the definition.
    Status decode(std::string_view row, ChangeRow& out) const;

  private:
    RelationPtr table_;
    std::shared_ptr<const RowShape> shape_;
    std::vector<Physical> physical_;  // by column
};

}  // namespace aerolith
