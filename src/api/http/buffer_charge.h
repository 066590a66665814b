#pragma once

#include "common/fair_share.h"
#include "common/oid.h"
#include "common/process_memory.h"
#include "common/result.h"
#include "monitoring/api_counters.h"

namespace aerolith::api {

/// Charges a network buffer to a budget that the roles share: an eighth of the server's memory limit. Small buffers
/// have a budget of their own, half as large, so that slow clients with large bodies cannot lock out ordinary requests.
/// Clients that have not authenticated count as one role.
class BufferCharge {
  public:
    static constexpr std::size_t kSmallBytes = 128 * 1024;

    ~BufferCharge() { release(); }

    /// Records the size of the buffer. Fails with 53200 if it has grown while other buffers use up the role's share.
    Status resize(std::uint64_t bytes, Oid role) {
        constexpr std::uint64_t kExemptBytes = 4096;
        if (bytes <= kExemptBytes) {
            release();
            return {};
        }
        const auto limit = static_cast<std::uint64_t>(process_memory::limit_bytes());
        const std::uint64_t before = large_.amount();
        const bool is_small = bytes <= kSmallBytes;
        if (!(is_small ? small_.claim(role, bytes, limit / 16)
                       : large_.claim(role, bytes, limit / 8)))
            return Error(SqlState::kOutOfMemory, "too many large API requests are in progress")
                .hint("Retry later.");
        (is_small ? large_ : small_).release();
        api_counters.buffered_bytes += large_.amount() - before;
        return {};
    }
    void release() {
        small_.release();
        const std::uint64_t bytes = large_.amount();
        if (bytes == 0) return;
        large_.release();
        api_counters.buffered_bytes -= bytes;
    }

  private:
    static inline SharedResource small_budget_, large_budget_;
    FairShare small_{small_budget_}, large_{large_budget_};
};

}  // namespace aerolith::api
