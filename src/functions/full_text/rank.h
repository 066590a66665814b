#pragma once

#include "types/full_text/impact.h"
#include "types/full_text/tsquery.h"
#include "types/type.h"

namespace aerolith::fts {

/// The OID of ts_rank(tsvector, tsquery).
inline constexpr Oid kPlainRankFunction = 3706;

/// Returns an upper bound on ts_rank() for any document whose lexemes have at most the given `impacts` (bounds on their
/// position counts and weights), one for each element of query.lexemes().
/// REQUIRES: the query has at least one lexeme, and none is a prefix.
double rank_upper_bound(const TsQuery& query, std::span<const Impact> impacts);

}  // namespace aerolith::fts
