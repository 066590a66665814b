#pragma once

#include "txn/group_leader/index_leases.h"
#include "txn/group_leader/spilled_key_locks.h"

namespace aerolith {

/// Identifies a GroupLeader. Each logs its own before it serves requests, and thereby learns its direct predecessor.
struct LeaderIdentity {
    RaftNode node = 0;
    RaftIndex first_index = 0;  ///< LockToken::leader
    void fields(auto& archive) { archive(node, first_index); }
};

/// Ends a group's previous leader, and requests its row locks for its successor.
struct InheritLocks {
    static constexpr GroupMessage kKind = GroupMessage::kInheritLocks;
    RaftIndex first_index = 0;  ///< of the previous leader
    void fields(auto& archive) { archive(first_index); }

    /// See KeyLockTable::Holder.
    struct Holder {
        GlobalTransactionId id;
        std::int32_t process_id = 0;
        std::uint32_t transaction_id = 0;
        std::uint64_t request = 0;
        LockToken token;
        bool has_waited = false;
        std::optional<KeyLock> awaited;
        KeyLockRanges spilled;
        std::vector<KeyLock> locks{};
        std::optional<CommitId> commit{};  ///< a pending commit, whose outcome may be in the log
        IndexLeases::Lease lease{};
        void fields(auto& archive) {
            archive(id, process_id, transaction_id, request, token, has_waited, awaited, spilled,
                    locks, commit, lease);
        }
    };
    using Answer = std::vector<Holder>;  ///< waiting transactions are in the order of their arrival
};

/// Requests a gateway's row locks in the group, for a new leader whose predecessor does not answer.
struct ReportLocks {
    static constexpr GroupMessage kKind = GroupMessage::kReportLocks;
    void fields(auto&) {}

    struct Claim {
        InheritLocks::Holder holder;
        Timestamp since;  ///< KeyLock::granted of the oldest lock
        std::vector<CommitId>
            attempts;  ///< of the transaction's commit, any of which may have released the locks
        void fields(auto& archive) { archive(holder, since, attempts); }
    };
    using Answer = std::vector<Claim>;
};

/// Copies locks into the holders of one message. Escalates those that would make the message too large.
class LockBudget {
  public:
    /// `bytes` is the sum of memory_of() the locks.
    void add(InheritLocks::Holder& holder, auto&& locks, std::size_t bytes) {
        const bool fits = bytes <= bytes_left_;
        if (fits) bytes_left_ -= bytes;
        for (const KeyLock& lock : locks) {
            if (fits)
                holder.locks.push_back(lock);
            else
                holder.spilled.add(lock);
        }
    }

  private:
    std::size_t bytes_left_ = 16u << 20;
};

}  // namespace aerolith
