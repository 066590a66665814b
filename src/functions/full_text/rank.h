#pragma once

#include "types/full_text/impact.h"
#include "types/full_text/tsquery.h"
#include "types/type.h"

namespace aerolith::fts {

/// ts_rank(tsvector, tsquery)
inline constexpr Oid kPlainRankFunction = 3706;

/// It gives no more for any document whose lexemes have at most these impacts, one for each of
/// query.lexemes(). REQUIRES: there are some, and none is a prefix.
double greatest_rank(const TsQuery& query, std::span<const Impact> impacts);

}  // namespace aerolith::fts
