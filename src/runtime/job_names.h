#pragma once

#include "runtime/jobs.h"

namespace aerolith {

inline std::string_view name_of(JobState state) {
    constexpr std::string_view kNames[] = {"running", "done",       "failed",
                                           "paused",  "cancelling", "cancelled"};
    const std::size_t index = static_cast<std::size_t>(state) - 1;
    return index < std::size(kNames) ? kNames[index] : "failed";
}

}  // namespace aerolith
