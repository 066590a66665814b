#pragma once

#include <map>
#include <set>
#include <vector>

#include "catalog/catalog.h"
#include "replication/stream/lsn.h"
#include "txn/writes/change_origin.h"
#include "types/value.h"

namespace aerolith {

/// A committed transaction in the change stream. It has no changes if it only ran DDL.
struct StreamTransaction {
    Timestamp
        commit;  ///< unique; see lsn.h for the positions, and wall_micros() for the commit time
    std::uint32_t xid = 0;
    ChangeOrigin origin;
    /// False if this is a single non-transactional message, which is sent without BEGIN and COMMIT.
    bool transactional = true;
    bool changed_catalog = false;
    /// The columns, by table, that DDL has converted or filled without row changes. Complete after the last change.
    std::map<Oid, std::set<std::int16_t>> converted = {};
};

/// A complete row: element i belongs to RelationDescriptor::columns[i]. Dropped columns are NULL, and out-of-line
/// values are always present.
using ChangeRow = std::vector<Value>;

/// One change of a transaction. Only the fields of its kind are meaningful.
struct StreamChange {
    enum class Kind : std::uint8_t { kInsert, kUpdate, kDelete, kTruncate, kMessage };
    Kind kind = Kind::kInsert;

    /// The table or leaf partition, as defined when the row was written. A new definition has a new address.
    RelationPtr table;
    ChangeRow old_row;  ///< of kUpdate and kDelete, whatever the replica identity
    ChangeRow new_row;  ///< of kInsert and kUpdate

    std::vector<RelationPtr> truncated;  ///< includes partitioned tables and their partitions
    bool cascade = false, restart_identity = false;

    std::string prefix, content;  ///< of kMessage
};

}  // namespace aerolith
