#pragma once

#include "parser/ast/statement.h"

namespace aerolith::ast {

enum class JobVerb : std::uint8_t { kPause, kResume, kCancel };

/// PAUSE JOB, RESUME JOB, CANCEL JOB, and DROP CHANGEFEED, which cancels a job
struct JobStatement : StatementOf<StatementKind::kJob> {
    JobVerb verb = JobVerb::kPause;
    std::int64_t number = 0;
    std::string_view changefeed;  ///< if not empty, selects the job in place of `number`
    bool is_drop = false;
};

}  // namespace aerolith::ast
