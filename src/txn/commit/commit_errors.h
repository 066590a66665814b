#pragma once

#include "common/error.h"

namespace aerolith {

/// Returns the error (40003) for a commit that may or may not take effect.
inline Error outcome_unknown(
    std::string detail =
        "The cluster lost its leader or its quorum before the commit was confirmed.") {
    return Error(SqlState::kStatementCompletionUnknown,
                 "it is not known whether the transaction was committed")
        .detail(std::move(detail))
        .hint("Check whether the transaction has taken effect before you run it again.");
}

/// Returns the error (40003) for a commit whose wait was cancelled before the outcome was known.
inline Error commit_wait_cancelled() {
    return outcome_unknown(
        "The wait for the commit was canceled, but the commit may still complete.");
}

}  // namespace aerolith
