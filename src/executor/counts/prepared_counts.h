#pragma once

#include <optional>
#include <string>

#include "executor/counts/table_changes.h"

namespace aerolith {

/// Holds the table counters of the transactions that were prepared on this node until their outcome is known. Like all
/// counters, they are lost at a restart. Thread-safe.
class PreparedCounts {
  public:
    /// Identifies a prepared transaction. The identifier alone can be reused.
    struct Key {
        std::int64_t prepared_at = 0;
        std::string id;

        auto operator<=>(const Key&) const = default;
        void fields(auto& archive) { archive(prepared_at, id); }
    };

    /// Stores the changes of a transaction that was just prepared.
    void add(Key key, ChangesByTable changes);
    /// Applies the transaction's changes to `node`. Returns the resets that the other nodes must apply, or nullopt if
    /// the transaction is unknown here.
    std::optional<std::vector<CountReset>> end(const Key& key, bool committed, CountTable& node);

  private:
    std::mutex mutex_;
    std::map<Key, ChangesByTable> changes_;
};

}  // namespace aerolith
