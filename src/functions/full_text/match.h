#pragma once

#include "types/full_text/tsquery.h"
#include "types/full_text/tsvector.h"

namespace aerolith::fts {

/// An inclusive range of word positions in a document.
struct Extent {
    int first = 0, last = kMaxPosition;
};

/// Implements the @@ operator, considering only the positions within `extent`. An empty query matches nothing.
bool matches(const TsVector& document, const TsQuery& query, Extent extent = {});

}  // namespace aerolith::fts
