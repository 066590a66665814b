#pragma once

#include "api/core/fair_share.h"
#include "common/oid.h"
#include "common/process_memory.h"
#include "common/result.h"
#include "monitoring/api_counters.h"

namespace aerolith::api {

/// Charges a network buffer to a budget that the roles share: an eighth of the server's memory limit. Small
/// buffers are exempt, so that slow clients with large bodies cannot lock out ordinary requests.
class BufferCharge {
  public:
    ~BufferCharge() { release(); }

    /// Records the size of the buffer. Fails with 53200 if it has grown while other buffers use up the role's share.
    Status resize(std::uint64_t bytes, Oid role) {
        constexpr std::uint64_t kExemptBytes = 128 * 1024;
        if (bytes <= kExemptBytes) {
            release();
            return {};
        }
        const std::uint64_t before = share_.amount();
        if (!share_.claim(role, bytes,
                          static_cast<std::uint64_t>(process_memory::limit_bytes()) / 8))
            return Error(SqlState::kOutOfMemory, "too many large API requests are in progress")
                .hint("Retry later.");
        api_counters.buffered_bytes += bytes - before;
        return {};
    }
    void release() {
        const std::uint64_t bytes = share_.amount();
        if (bytes == 0) return;
        share_.release();
        api_counters.buffered_bytes -= bytes;
    }

  private:
    static inline SharedResource budget_;
    FairShare share_{budget_};
};

}  // namespace aerolith::api
