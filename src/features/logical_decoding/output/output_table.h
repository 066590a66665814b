#pragma once

#include <unordered_map>

#include "replication/stream/change.h"
#include "types/type_info.h"

namespace aerolith {

/// A column as an output plugin sends it.
struct PluginColumn {
    const ColumnDescriptor* descriptor;
    std::size_t position;  ///< in a ChangeRow
    const TypeInfo* type;
    bool is_identity;
};

/// The columns and the replica identity of one definition of a table, which must outlive this object.
struct OutputTable {
    explicit OutputTable(const RelationDescriptor& table);

    /// Returns whether a consumer needs the old row to find the row of an update: the identity is FULL or has changed.
    bool needs_old_row(const StreamChange& update) const;

    std::vector<PluginColumn> columns;  ///< without the dropped ones
    bool is_full;                       ///< REPLICA IDENTITY FULL
    bool has_identity;
};

/// Caches a plugin's state for the latest definition of each table.
template <class Entry>
class OutputTableCache {
  public:
    /// Returns the entry of `table`, valid until clear() or the next call for that table. On a miss, calls `build`,
    /// which returns Result<Entry>.
    Result<Entry*> get(const RelationPtr& table, const auto& build) {
        auto& [definition, entry] = entries_[table->oid];
        if (definition != table) {
            entry.emplace(TRY(build()));
            definition = table;
        }
        return &*entry;
    }
    void clear() { entries_.clear(); }

  private:
    std::unordered_map<Oid, std::pair<RelationPtr, std::optional<Entry>>> entries_;
};

/// Returns the name of the object's schema, or its OID if the changing transaction has dropped it.
std::string output_schema_name(const ObjectHead& object, const Catalog& catalog);
/// Returns whether the textual plugins print values of this type without quotes.
bool is_output_number(Oid type);

}  // namespace aerolith
