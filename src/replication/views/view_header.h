#pragma once

#include "catalog/incremental_view.h"
#include "storage/encoding/stored_fields.h"
#include "txn/transaction.h"

namespace aerolith {

/// Describes the rows of an incremental view, and is committed together with them. This is an on-disk format.
struct ViewHeader {
    Timestamp exact_at;  ///< the rows are the result of the query at this timestamp
    /// A digest of the definitions on which the state depends. If they change, the view is rebuilt.
    std::string fingerprint;
    std::int64_t rebuilds = 0;

    void fields(auto& archive) { archive(exact_at, fingerprint, rebuilds); }
};

/// Returns the view's header at `snapshot`. Its `exact_at` is zero if the job has not built the state yet.
inline Result<ViewHeader> read_view_header(const RelationDescriptor& view, Transaction& transaction,
                                           const Snapshot& snapshot) {
    RowBuffer row;
    if (!TRY(transaction.get(snapshot, view_header_key(view), row))) return ViewHeader();
    return decode_stored_fields<ViewHeader>(row.view());
}

}  // namespace aerolith
