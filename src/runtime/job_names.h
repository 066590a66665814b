#pragma once

#include "runtime/jobs.h"

namespace aerolith {

inline std::string_view name_of(JobState state) {
    return state == JobState::kRunning ? "running" : state == JobState::kDone ? "done" : "failed";
}

}  // namespace aerolith
