#pragma once

#include "catalog/spatial/spatial_key.h"
#include "executor/context.h"
#include "storage/encoding/key_value.h"

namespace aerolith {

/// The entries of a spatial index that have given values in the columns before the spatial column.
class SpatialEntries {
  public:
    /// `prefix` is the entries' common key up to the spatial column.
    SpatialEntries(std::string prefix, ExecContext& context);

    /// Returns, in ascending order, the size classes (SpatialKey::level) that have entries in the statement's snapshot.
    Result<std::vector<std::uint8_t>> levels() const;
    KeySpan span_of(std::uint8_t level, const PositionRange& positions) const;
    /// Returns the position of the last entry in a span of span_of(), or nullopt if it has none.
    Result<std::optional<Coordinate>> last_position(const KeySpan& span) const;
    /// Returns the span of the entries whose value is NULL.
    KeySpan nulls() const;
    /// Decodes an entry's spatial key. REQUIRES: the entry has this prefix, and its value is not NULL.
    SpatialKey key_of(std::string_view entry) const {
        return SpatialKey::read(entry.substr(values_.size()));
    }

    /// Appends, in index order, spans that cover all entries that may match `query`.
    Status add_spans(const SpatialQuery& query, std::vector<KeySpan>& spans) const;

  private:
    Status add_half_plane_spans(const SpatialQuery& query, std::uint8_t level,
                                std::vector<KeySpan>& spans) const;

    std::string prefix_, values_;  // values_ adds the not-NULL marker
    ExecContext& context_;
};

}  // namespace aerolith
