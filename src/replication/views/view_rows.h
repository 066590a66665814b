#pragma once

#include "catalog/incremental_view.h"
#include "ddl/alter_table/table_rewrite.h"
#include "executor/rows/table_writer.h"
#include "replication/views/spooled_cte.h"

namespace aerolith {

/// Writes the rows of an incremental view, which it finds through their links (view_groups.h).
/// REQUIRES: the transaction has locked the view's header.
class ViewRows {
  public:
    ViewRows(const RelationPtr& view, ExecContext& context);

    /// Deletes all rows but the kept_rows(), and the whole maintenance state.
    Status clear();
    /// Writes rows of IncrementalQuery::output. A row whose link is in `outdated` replaces the linked row, and the link
    /// is removed from the set.
    Status write(const Chunk& tagged, std::set<std::string>& outdated);
    /// Deletes the linked row, if there is one.
    Status erase(const std::string& link);
    /// Inserts the new rows. They come last so that they do not conflict with outdated rows in a unique index.
    Status finish();

  private:
    /// Locks the linked row and passes it to `change`. Returns false if there is none, because of HAVING.
    Result<bool> change_linked(const std::string& link, const RowVisitor& change);
    bool is_kept(const Chunk& rows, std::size_t row) const;

    const RelationPtr view_;
    const std::optional<KeptRows> kept_;
    const UnreadValues all_read_;
    ExecContext& context_;
    TableWriter writer_;
    RowSpool added_;
};

}  // namespace aerolith
