#pragma once

#include "executor/context.h"
#include "planner/nodes/modify.h"

namespace aerolith {

/// Queues the foreign key events caused by a statement's row changes, to be processed at the end of the statement.
/// Chunks contain the table's live (not dropped) columns.
class ForeignKeyEventCollector {
  public:
    ForeignKeyEventCollector(const PhysicalModify& node, ExecContext& context)
        : node_(node), context_(context) {}

    struct ReferencedRows {
        std::vector<std::string> keys;  ///< in the order in which the checks lock them
        bool is_complete = true;        ///< the checks wait for no other lock
    };
    /// Returns the rows that the immediate checks of these new rows lock, as far as they reference a primary key. Locks
    /// the tables of those checks. The list ends at a table that is unavailable, or unless `may_call` at one whose lock
    /// needs a call.
    Result<ReferencedRows> referenced_rows(const Chunk& rows, bool may_call);
    Status inserted(const Chunk& rows);
    Status updated(const Chunk& before, const Chunk& after);
    void deleted(const Chunk& rows);
    /// Records that an UPDATE moved a row to another partition. `after` is null if the row was not inserted into any.
    Status moved(const Chunk& before, const Chunk* after);

  private:
    /// Returns true if foreign key enforcement is disabled for the session or the table.
    bool is_disabled() const {
        return !context_.settings.enforces_foreign_keys || node_.table->triggers_disabled;
    }
    /// Returns the referenced columns, numbered as in the modified table.
    std::vector<std::int16_t> referenced_columns(const ForeignKeyUse& use) const;
    /// Queues the events for changed rows whose keys `uses` may reference. `after` is null for deleted rows.
    void add_referenced(std::span<const ForeignKeyUse> uses, const Chunk& before,
                        const Chunk* after, bool is_moved = false);
    Status add_referencing(const ForeignKeyUse& use, std::vector<Value> key);

    const PhysicalModify& node_;
    ExecContext& context_;
};

}  // namespace aerolith
