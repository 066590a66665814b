#pragma once

#include <span>

#include "session/database_copy/database_image.h"
#include "txn/transaction.h"

namespace aerolith {

class Backend;

/// A database as of one point in time, which copy_database() reads. `session` is the session that
/// writes the copy.
class DatabaseSource {
  public:
    virtual ~DatabaseSource() = default;

    /// Called once, before the other methods.
    virtual Result<DatabaseImage> read_image(Backend& session) = 0;
    /// Returns the role of this cluster that stands for a role of the source; 42704 if there is none.
    virtual Result<Oid> map_role(Oid role) const = 0;

    /// Receives a version of a key; no `row` is a deletion. A key can come again with kReplace.
    using EntrySink = std::function<Status(std::string_view key,
                                           std::optional<std::string_view> row, PutKind kind)>;
    /// Streams the entries in `spans`, which ascend and are each within one storage.
    virtual Status read_entries(std::span<const KeySpan> spans, const EntrySink& sink,
                                Backend& session) = 0;
    /// Makes the last changes in the copy's transaction, whose catalog is the newest by then.
    virtual Status finish(Backend&) { return {}; }
};

}  // namespace aerolith
