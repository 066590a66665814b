#pragma once

#include "catalog/spatial/spatial_key.h"
#include "executor/context.h"
#include "storage/key_value.h"

namespace aerolith {

/// The entries of an index that have given values in the columns before a spatial one.
class SpatialEntries {
  public:
    /// `prefix` is their key up to the spatial column.
    SpatialEntries(std::string prefix, ExecContext& context);

    /// Returns the levels that have entries in the statement's snapshot, ascending.
    Result<std::vector<std::uint8_t>> levels() const;
    KeySpan span_of(std::uint8_t level, const PositionRange& positions) const;
    /// Returns the span of the entries whose value is NULL.
    KeySpan nulls() const;
    /// REQUIRES: the entry is one of these, and its value is not NULL.
    SpatialKey key_of(std::string_view entry) const {
        return SpatialKey::read(entry.substr(values_.size()));
    }

    /// Appends spans that include all entries which the query admits, in index order.
    Status add_spans(const SpatialQuery& query, std::vector<KeySpan>& spans) const;

  private:
    std::string prefix_, values_;  // without and with the marker of a value
    ExecContext& context_;
};

}  // namespace aerolith
