#pragma once

#include "executor/operators/modify.h"

namespace aerolith {

class RowInserter;

/// Routes rows to their partitions and inserts them there.
class PartitionRouter {
  public:
    /// `change` is the operation that produces the rows, which have the columns of `table`.
    PartitionRouter(const PhysicalRoute& route, ModifyBase& change, const RelationDescriptor& table,
                    ExecContext& context);
    ~PartitionRouter();

    /// Inserts the rows and pushes RETURNING to `target`. Fails with SQLSTATE 23514 if a row fits no partition.
    /// `extra` has the other columns that RETURNING reads, and requires that there is only one row.
    Status insert(const Chunk& rows, PushTarget& target, const Chunk* extra = nullptr);
    /// Inserts a row that an UPDATE has removed from its old partition. `extra`, if set, holds the input columns that
    /// RETURNING reads besides the table's own. Returns the row as written, or nullopt if a trigger skipped it.
    Result<std::optional<Chunk>> move(const Chunk& row, const Chunk* extra, PushTarget& target);

  private:
    /// The routing state of one table in the partition tree. It is initialized when the first row arrives.
    struct Stop;

    /// Sets found[row] to the leaf partition, at or below `stop`, of each row whose position is in `some`.
    Status find(Stop& stop, const Chunk& rows, Selection some, std::vector<Stop*>& found);
    /// Like find(), for the rows that the routes of the plan do not take; see LateRoutes.
    Status find_late(Stop& stop, const Chunk& rows, Selection some, std::vector<Stop*>& found);
    /// Groups the rows by the position of their likely partition, or under SIZE_MAX if there is none.
    Result<std::map<std::size_t, Selection>> guess_partitions(Stop& stop, const Chunk& rows,
                                                              const Selection& some);
    Error no_partition(const Stop& stop, const Chunk& rows, std::size_t row);
    Status write(Stop& stop, const Chunk& rows, PushTarget& target);

    ExecContext& context_;
    RowOrigin origin_;
    const RelationDescriptor& table_;
    const ColumnOrder as_routed_;
    std::unique_ptr<Stop> first_;
    /// True if RETURNING or triggers could observe the order of writes, so rows cannot be grouped by partition.
    const bool keeps_order_;
};

}  // namespace aerolith
