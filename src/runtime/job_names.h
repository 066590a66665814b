#pragma once

#include "runtime/jobs.h"

namespace aerolith {

/// Returns the name of `state` shown to users. An unknown state is shown as "failed".
inline std::string_view name_of(JobState state) {
    constexpr std::string_view kNames[] = {"running", "done",       "failed",
                                           "paused",  "cancelling", "cancelled"};
    const std::size_t index = static_cast<std::size_t>(state) - 1;
    return index < std::size(kNames) ? kNames[index] : "failed";
}

}  // namespace aerolith
