#pragma once

#include <mutex>

#include "txn/protocol/messages.h"

namespace aerolith {

/// A relation OID that no table has. With commit groups, every table lease covers it, and a transaction locks it in
/// SHARE mode before it commits a change of the catalog or of a reference table.
inline constexpr std::uint32_t kCatalogLock = UINT32_MAX - 1;

/// The period in which a node can rely on its table lease without asking the leader. Because of kCatalogLock, the node's
/// catalog is current during that period. See docs/internals/point-statements.md. Thread-safe.
class CatalogLease {
  public:
    /// Counted from before the request whose reply confirms the table lease.
    static constexpr std::chrono::milliseconds kDuration{600};
    /// How long a leader assumes that a lease which was not returned is still in use. Allows for clock drift.
    static constexpr std::chrono::milliseconds kGracePeriod{700};

    struct Confirmation {
        TableLeaseId lease;
        std::uint64_t drops = 0;  ///< OriginRegistry::drops() before the request
        Deadline expiry{0};
    };
    /// `snapshot` is the timestamp in the reply.
    void confirm(const Confirmation& confirmation, Timestamp snapshot) {
        const std::lock_guard lock(mutex_);
        if (confirmation.expiry.nanos <= newest_.expiry.nanos) return;
        if (confirmation.lease != newest_.lease || confirmation.drops != newest_.drops)
            start_ = snapshot;
        newest_ = confirmation;
    }
    /// Returns a snapshot that was taken under `lease`. Returns nullopt unless the lease was confirmed recently, and after
    /// the leader's drop number `drops` of this node's locks.
    std::optional<Timestamp> valid_since(TableLeaseId lease, std::uint64_t drops) {
        const std::lock_guard lock(mutex_);
        if (newest_.lease != lease || newest_.drops != drops || newest_.expiry.passed())
            return std::nullopt;
        return start_;
    }

  private:
    std::mutex mutex_;
    Confirmation newest_;
    Timestamp start_;
};

}  // namespace aerolith
