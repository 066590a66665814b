#pragma once

#include <mutex>
#include <optional>

#include "common/error.h"

namespace aerolith {

/// Remembers the most recent corruption that any reader in this process found in the local store's files. The error
/// that a statement receives cannot serve this purpose, because it may come from another node or from a user's RAISE.
/// Thread-safe.
class LocalCorruption {
  public:
    static void note(const Error& damage) {
        const std::lock_guard lock(mutex_);
        last_ = damage.clone();
    }
    /// Returns and clears the recorded error. Returns nullopt if there has been none since the previous call.
    static std::optional<Error> take() {
        const std::lock_guard lock(mutex_);
        return std::exchange(last_, std::nullopt);
    }

  private:
    static inline std::mutex mutex_;
    static inline std::optional<Error> last_;
};

}  // namespace aerolith
