#pragma once

#include "executor/counts/count_table.h"

namespace aerolith {

/// A request to zero some counters of a relation on every node.
struct CountReset {
    Oid database = kInvalidOid, relation = kInvalidOid;
    CountSet which = 0;

    template <class Archive>
    void fields(Archive& archive) {
        archive(database, relation, which);
    }
};

/// The numbers of rows written to one table.
struct WrittenCounts {
    void add(const WrittenCounts& other);
    /// Adds the numbers to kInserted, kUpdated and kDeleted of `table`.
    void publish(const CountedObject& table, CountTable& node) const;

    std::int64_t inserted = 0, updated = 0, deleted = 0;
};

/// The effect of a transaction or subtransaction on the counters of one table.
struct TableChanges {
    /// Appends changes that happened after these.
    void follow_with(const TableChanges& later);
    /// Returns the writes that count after a rollback: as in PostgreSQL, those before the first TRUNCATE.
    const WrittenCounts& written_if_undone() const { return truncated ? before_truncate : written; }
    /// Applies committed changes to the counters of this node. The caller must send `resets` to the other nodes.
    void publish(const CountedObject& table, CountTable& node) const;

    CountSet resets = 0;  ///< counters to zero before the changes are added
    std::int64_t growth = 0, changed = 0;
    bool truncated = false;
    WrittenCounts written = {};          ///< since the last TRUNCATE
    WrittenCounts before_truncate = {};  ///< before the first TRUNCATE
};

using ChangesByTable = std::vector<std::pair<CountedObject, TableChanges>>;

}  // namespace aerolith
