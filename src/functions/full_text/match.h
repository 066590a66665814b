#pragma once

#include "types/full_text/tsquery.h"
#include "types/full_text/tsvector.h"

namespace aerolith::fts {

/// Positions of a document, both included.
struct Extent {
    int first = 0, last = kLastPosition;
};

/// The operator @@, of the words within an extent.
bool matches(const TsVector& document, const TsQuery& query, Extent extent = {});

}  // namespace aerolith::fts
