#pragma once

#include "functions/spec.h"
#include "replication/watches/table_changes.h"

namespace aerolith {

/// Makes changes of one table readable by `TABLESAMPLE aerolith_changed_rows(handle)` while this object exists. The old
/// row of change i has the aerolith_change_number 2i, and its new row has 2i + 1.
class ChangedRows {
  public:
    ChangedRows(Oid table, std::vector<WatchedChangePtr> changes);
    ~ChangedRows();
    ChangedRows(const ChangedRows&) = delete;

    /// Returns a random string, which other sessions cannot guess.
    const std::string& handle() const { return handle_; }
    /// Returns whether a change has no rows, or a query has omitted them because they do not fit the current columns.
    bool is_reset(std::size_t change) const;

    struct Shared;

  private:
    const std::string handle_;
    const std::shared_ptr<Shared> shared_;
};

/// Implements aerolith_changed_rows(table, handle). The plan checks privileges and row security. Fails with 22023 for
/// an unknown handle, and with 42P01 if the changes belong to another table.
Result<std::unique_ptr<SetSource>> open_changed_rows(std::span<const Value> arguments,
                                                     const Catalog& catalog);

}  // namespace aerolith
