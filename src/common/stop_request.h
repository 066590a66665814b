#pragma once

#include <atomic>
#include <cstdint>

#include "common/error.h"

namespace aerolith {

enum class CancelReason : std::uint8_t;

/// The cancellation state of a statement. This is the base class of CancelToken, for code that cannot depend on
/// `runtime`.
class StopRequest {
  public:
    bool is_cancelled() const { return reason_.load(std::memory_order_relaxed) != CancelReason{}; }
    /// Returns the cancellation error to send to the client.
    virtual Error error() const = 0;

  protected:
    ~StopRequest() = default;
    std::atomic<CancelReason> reason_{};
};

}  // namespace aerolith
