#pragma once

#include "executor/operators/modify.h"

namespace aerolith {

class RowInserter;

/// Takes rows to the partitions that they belong in, and inserts them there.
class Router {
  public:
    /// `change`: whose rows they are, with the columns of `table`.
    Router(const PhysicalRoute& route, ModifyBase& change, const RelationDescriptor& table,
           ExecContext& context);
    ~Router();

    /// 23514: a row belongs in none.
    Status insert(const Chunk& rows, PushTarget& target);
    /// A row that an UPDATE has taken out of its partition; `extra`: see push_returning(). Gives it as
    /// it was written; nothing: a trigger has left it out.
    Result<std::optional<Chunk>> move(const Chunk& row, const Chunk* extra, PushTarget& target);

  private:
    /// A table on the route. What it takes is made when the first row comes.
    struct Stop;

    /// Says where each of `some` of the rows goes.
    Status find(Stop& stop, const Chunk& rows, Selection some, std::vector<Stop*>& found);
    /// Returns the rows by the position of their likely partition; SIZE_MAX if there is none.
    Result<std::map<std::size_t, Selection>> guess_partitions(Stop& stop, const Chunk& rows,
                                                              const Selection& some);
    Error no_partition(const Stop& stop, const Chunk& rows, std::size_t row);
    Status write(Stop& stop, const Chunk& rows, PushTarget& target);

    ExecContext& context_;
    RowOrigin origin_;
    const RelationDescriptor& table_;
    const ColumnOrder as_routed_;
    std::unique_ptr<Stop> first_;
    /// RETURNING or triggers could tell if rows were written partition by partition.
    const bool keeps_order_;
};

}  // namespace aerolith
