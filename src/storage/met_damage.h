#pragma once

#include <mutex>
#include <optional>

#include "common/error.h"

namespace aerolith {

/// What this process has last failed to read of its store's files, whoever was reading: the error that a
/// statement gets may as well be of another node, or be raised by a user. Thread-safe.
class MetDamage {
  public:
    static void note(const Error& damage) {
        const std::lock_guard lock(mutex_);
        last_ = damage.clone();
    }
    /// Since the last call.
    static std::optional<Error> take() {
        const std::lock_guard lock(mutex_);
        return std::exchange(last_, std::nullopt);
    }

  private:
    static inline std::mutex mutex_;
    static inline std::optional<Error> last_;
};

}  // namespace aerolith
