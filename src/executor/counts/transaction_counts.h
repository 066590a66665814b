#pragma once

#include <boost/container/flat_map.hpp>

#include "executor/counts/count_table.h"

namespace aerolith {

/// Counts of a relation that all nodes are to begin anew.
struct CountReset {
    Oid database = kInvalidOid, relation = kInvalidOid;
    CountSet which = 0;

    template <class Archive>
    void fields(Archive& archive) {
        archive(database, relation, which);
    }
};

/// What a session's transaction has done to tables. Rows written count whatever becomes of it; how
/// tables have grown and changed, only as far as it commits. One fiber at a time.
class TransactionCounts {
  public:
    TransactionCounts(CountTable& node, Oid database) : node_(node), database_(database) {}

    /// `change`: kInserted, kUpdated or kDeleted.
    void wrote(Oid table, Count change, std::int64_t rows);
    /// Of the same, so far.
    std::int64_t written(Oid table, Count change) const;
    std::int64_t all_written() const;
    /// Returns by how many rows this node's committed transactions have grown the table since it was counted.
    std::int64_t growth(Oid table) const { return node_.read({database_, table})[Count::kGrowth]; }

    /// Its statistics are new, by ANALYZE.
    void analyzed(Oid table, bool by_itself);
    /// `is_counted`: its statistics have its number of rows anew.
    void vacuumed(Oid table, bool is_counted);
    /// `known_rows`: what its statistics say.
    void truncated(Oid table, std::int64_t known_rows);

    /// Savepoints by their position, from 0.
    void add_savepoint() { ++depth_; }
    void roll_back_to(std::size_t position);
    void release(std::size_t position);
    /// Gives all to the node. What it returns has been done here, and is for the other nodes.
    std::vector<CountReset> end(bool committed);

  private:
    struct Written {
        std::int64_t inserted = 0, updated = 0, deleted = 0;
    };
    struct Effect {
        void follow_with(const Effect& later);

        CountSet resets = 0;  // come first
        std::int64_t growth = 0, changed = 0;
    };

    CountTable& node_;
    const Oid database_;
    std::size_t depth_ = 0;  // savepoints
    boost::container::flat_map<Oid, Written> written_;
    boost::container::flat_map<std::pair<std::size_t, Oid>, Effect> effects_;  // by depth
};

}  // namespace aerolith
