#pragma once

#include "catalog/incremental_view.h"
#include "storage/encoding/stored_fields.h"
#include "txn/transaction.h"

namespace aerolith {

/// The definitions on which the rows and the state of an incremental view depend, apart from the rows of its tables.
struct ViewDefinition {
    struct Source {
        Oid table = kInvalidOid;
        std::string digest;

        auto operator<=>(const Source&) const = default;
        void fields(auto& archive) { archive(table, digest); }
    };

    std::string digest;
    std::set<Source> sources;

    bool operator==(const ViewDefinition&) const = default;
    void fields(auto& archive) { archive(digest, sources); }
};

struct BoundStatement;
struct IncrementalQuery;
class Catalog;

/// Covers the changes that the stream has no rows for: rewrites, attached partitions, replaced views and functions.
ViewDefinition view_definition(const RelationDescriptor& view, const BoundStatement& bound,
                               const IncrementalQuery& query, const Catalog& catalog);

/// Describes the rows of an incremental view, and is committed together with them. This is an on-disk format.
struct ViewHeader {
    Timestamp exact_at;  ///< the rows are the result of the query at this timestamp
    std::uint64_t job =
        0;  ///< the job that has built the state, and whose slot has the later changes
    /// If it changes otherwise than by gaining sources, the view is rebuilt.
    ViewDefinition definition;
    std::int64_t rebuilds = 0;

    void fields(auto& archive) { archive(exact_at, job, definition, rebuilds); }
};

/// Returns the view's header at `snapshot`. Its `exact_at` is zero if the job has not built the state yet.
inline Result<ViewHeader> read_view_header(const RelationDescriptor& view, Transaction& transaction,
                                           const Snapshot& snapshot) {
    RowBuffer row;
    if (!TRY(transaction.get(snapshot, view_header_key(view), row))) return ViewHeader();
    // The header of an older kViewStateVersion has another format.
    Result<ViewHeader> header = decode_stored_fields<ViewHeader>(row.view());
    return header.ok() ? std::move(*header) : ViewHeader();
}

}  // namespace aerolith
