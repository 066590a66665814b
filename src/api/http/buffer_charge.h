#pragma once

#include "common/process_memory.h"
#include "common/result.h"
#include "monitoring/api_counters.h"

namespace aerolith::api {

/// Charges a network buffer to a budget that all connections share: an eighth of the server's memory limit. Small
/// buffers are exempt, so that slow clients with large bodies cannot lock out ordinary requests.
class BufferCharge {
  public:
    BufferCharge() = default;
    BufferCharge(const BufferCharge&) = delete;
    ~BufferCharge() { (void)resize(0); }

    /// Records the size of the buffer. Fails with 53200 if it has grown while other buffers use up the budget.
    Status resize(std::uint64_t bytes) {
        constexpr std::uint64_t kExemptBytes = 128 * 1024;
        const std::uint64_t before = std::exchange(bytes_, bytes > kExemptBytes ? bytes : 0);
        if (bytes_ == before) return {};
        const std::uint64_t others =
            api_counters.buffered_bytes.fetch_add(bytes_ - before) - before;
        if (bytes_ < before ||
            others < static_cast<std::uint64_t>(process_memory::limit_bytes()) / 8)
            return {};
        return Error(SqlState::kOutOfMemory, "too many large API requests are in progress")
            .hint("Retry later.");
    }

  private:
    std::uint64_t bytes_ = 0;
};

}  // namespace aerolith::api
