#pragma once

#include <unistd.h>

#include <mutex>

namespace aerolith {

/// Returns whether the calling thread holds `mutex`. Intended for DEBUG_ASSERT only: it makes a system call and
/// reads the owner that glibc records in every locked mutex.
inline bool is_held(std::mutex& mutex) {
    return mutex.native_handle()->__data.__owner == gettid();
}

}  // namespace aerolith
