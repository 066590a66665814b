#pragma once

#include "executor/context.h"
#include "planner/nodes/modify.h"

namespace aerolith {

/// Notes, for the end of the statement, what its row changes mean for foreign keys. Chunks hold the
/// live columns.
class ForeignKeyWatch {
  public:
    ForeignKeyWatch(const PhysicalModify& node, ExecContext& context)
        : node_(node), context_(context) {}

    Status inserted(const Chunk& rows);
    Status updated(const Chunk& before, const Chunk& after);
    void deleted(const Chunk& rows);
    /// A row has left its partition for another one, or with `after` null for none.
    void moved(const Chunk& before, const Chunk* after);

  private:
    /// Neither the session nor the table wants to know.
    bool is_asleep() const {
        return !context_.keeps_foreign_keys || node_.table->triggers_disabled;
    }
    /// The columns that are referred to, as the changed table numbers them.
    std::vector<std::int16_t> referenced_columns(const ForeignKeyUse& use) const;
    /// `after`: null of rows that are deleted.
    void add_referenced(const ForeignKeyUse& use, const Chunk& before, const Chunk* after);
    Status add_referencing(const ForeignKeyUse& use, std::vector<Value> key);

    const PhysicalModify& node_;
    ExecContext& context_;
};

}  // namespace aerolith
