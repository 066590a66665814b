#pragma once

#include <span>

#include "features/support/databases/database_image.h"
#include "txn/transaction.h"

namespace aerolith {

class SessionContext;

/// A database as of one point in time, which copy_database() reads. In all methods, `session` is the session that
/// writes the copy.
class DatabaseSource {
  public:
    virtual ~DatabaseSource() = default;

    /// Returns the definitions of the database's objects. Called once, before the other methods.
    virtual Result<DatabaseImage> read_image(SessionContext& session) = 0;
    /// Returns the role of this cluster that corresponds to a role of the source. Fails with 42704 if there is none.
    virtual Result<Oid> map_role(Oid role) const = 0;

    /// Returns whether the source's commit timestamps can be above those of this cluster.
    virtual bool is_from_future() const { return false; }

    /// Returns the timestamp of the source if it is in this cluster, so that the copy can share its rows. The session's
    /// transaction must protect it from garbage collection.
    virtual std::optional<Timestamp> shareable_at() const { return std::nullopt; }

    /// Receives one version of a key. A `row` of nullopt is a deletion. The same key may be passed again with
    /// PutKind::kReplace.
    using EntrySink = std::function<Status(std::string_view key,
                                           std::optional<std::string_view> row, PutKind kind)>;
    /// Passes the key-value entries in the key ranges `spans` to `sink`. The ranges are sorted, and each is within the
    /// storage of one table or index.
    virtual Status read_entries(std::span<const KeySpan> spans, const EntrySink& sink,
                                SessionContext& session) = 0;
    /// Makes final changes in the copy's transaction before it commits. The session's catalog is up to date by then.
    virtual Status finish(SessionContext&) { return {}; }
};

}  // namespace aerolith
