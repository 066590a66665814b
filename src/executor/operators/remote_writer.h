#pragma once

#include "executor/context.h"
#include "planner/nodes/modify.h"

namespace aerolith {

/// Writes rows to a table of postgres_fdw. Chunks have the live columns of the local table. Each method returns the rows
/// that the other server has changed, which its triggers can make fewer than those given.
class RemoteWriter {
  public:
    /// Unless `returns_values` is set, the results have only NULLs, and the remote role needs no SELECT privilege.
    RemoteWriter(const PhysicalModify& node, bool returns_values, ExecContext& context)
        : node_(node), returns_values_(returns_values), context_(context) {}

    /// Returns the most rows that insert() accepts.
    std::size_t batch_size() const;
    Result<Chunk> insert(const Chunk& rows, bool skips_conflicts);
    /// Assigns the columns at the `positions` of the single row `after` to the remote row with that key.
    Result<Chunk> update(std::string_view key, const Chunk& after,
                         const std::vector<std::size_t>& positions);
    Result<Chunk> erase(std::string_view key);

  private:
    const ColumnDescriptor& column(std::size_t position) const {
        return node_.table->column(node_.row[position]);
    }
    std::string column_names() const;
    /// Returns the SQL text for a value of a column, and appends its parameter.
    std::string value(const Chunk& rows, std::size_t row, std::size_t position);
    std::string where_key(std::string_view key);
    Result<Chunk> run(std::string sql);

    const PhysicalModify& node_;
    const bool returns_values_;
    ExecContext& context_;
    std::vector<Value> parameters_;  // of the statement that is being built
};

}  // namespace aerolith
