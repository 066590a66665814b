#pragma once

#include "api/rest/statement.h"

namespace aerolith::api::rest {

/// The result of a Statement.
struct Page {
    std::string body;       ///< in the negotiated representation
    std::int64_t rows = 0;  ///< in the body
    std::int64_t total =
        0;  ///< before LIMIT and OFFSET; meaningful only if the client prefers a count
    std::int64_t affected = 0;  ///< written, or returned by the function
    bool is_estimate = false;   ///< whether `total` comes from the planner
};

/// Runs `statement` and formats its rows. The body is buffered because the headers depend on the number of rows. Fails
/// with 54000 if it exceeds 64 MB.
Result<Page> fetch_page(SqlSession& session, const Operation& operation,
                        const Statement& statement);

}  // namespace aerolith::api::rest
