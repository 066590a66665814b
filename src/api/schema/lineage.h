#pragma once

#include <map>
#include <vector>

#include "catalog/catalog.h"

namespace aerolith::api::schema {

/// The table column that a column of a view passes on unchanged.
struct ColumnOrigin {
    Oid table = kInvalidOid;  ///< invalid if the view computes the column
    std::int16_t column = 0;
    /// Distinguishes the occurrences of tables in a view's query, in ascending order of appearance.
    int occurrence = 0;
};

/// The origins of the columns of one relation. The columns of a table are their own origins.
struct Lineage {
    std::vector<ColumnOrigin> columns;  ///< indexed by attnum - 1
    bool is_simple = true;              ///< whether each row is one row of one table
    /// The supported commands, as event bits of TriggerDescriptor. A view is judged by its clauses alone, so the binder
    /// may still reject a command.
    std::uint8_t events = 0;
    std::uint8_t custom_events = 0;  ///< the subset that triggers or rules handle for all columns
};

/// Traces the columns of views through subqueries, joins, WITH and other views. The catalog must outlive this object.
class Lineages {
  public:
    explicit Lineages(const Catalog& catalog) : catalog_(catalog) {}

    /// Returns the lineage of `relation`, which lives as long as this object. Fails with 54001.
    Result<const Lineage*> of(const RelationDescriptor& relation);
    const Catalog& catalog() const { return catalog_; }

  private:
    const Catalog& catalog_;
    std::map<Oid, Lineage> known_;
};

}  // namespace aerolith::api::schema
