#pragma once

#include "api/rest/operation.h"
#include "api/rest/read_builder.h"

namespace aerolith::api::rest {

/// With count=estimated, totals up to this one are exact.
inline constexpr std::int64_t kMaxExactEstimate = 1000;

/// The SQL for an Operation.
struct Statement {
    /// The meaning of the first column of the result.
    enum class Yield : std::uint8_t {
        kNothing,  ///< there is no result, only the number of affected rows
        kRows,  ///< one formatted row of the response; NULL if a row exists only to carry the counts
        kCount,  ///< the number of rows of the response, and after a colon its whole body, if any
    };
    Yield yield = Yield::kRows;
    /// If the result has three columns, the second is the number of rows before LIMIT and OFFSET, and the third the
    /// number of rows that were written or that the function returned. Either is NULL if it is not needed.
    Sql sql;
    Sql estimate;  ///< an EXPLAIN that estimates the total, if the client prefers that
    std::vector<std::string> column_names;
};

/// Translates `operation` into SQL, without running any.
Result<Statement> build_statement(const Operation& operation, const ReadLimits& limits);

}  // namespace aerolith::api::rest
