#pragma once

#include "parser/ast/statement.h"

namespace aerolith::ast {

enum class JobVerb : std::uint8_t { kPause, kResume, kCancel };

/// PAUSE JOB, RESUME JOB and CANCEL JOB
struct JobStatement : StatementOf<StatementKind::kJob> {
    JobVerb verb = JobVerb::kPause;
    std::int64_t number = 0;
};

}  // namespace aerolith::ast
