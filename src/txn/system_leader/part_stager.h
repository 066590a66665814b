#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>

#include "cluster/commands/parts.h"
#include "cluster/replica/replica.h"
#include "txn/commit/written_keys.h"
#include "txn/protocol/write_stream.h"
#include "txn/system_leader/part_splitter.h"

namespace aerolith {

/// Stages a large transaction's writes: appends them to the log before the commit, in batches called transaction parts.
/// Belongs to the leader of one term. Thread-safe.
class PartStager {
  public:
    /// `part_bytes` is the maximum size of the writes in one log entry.
    PartStager(RaftTerm term, Replica& replica, std::size_t part_bytes)
        : term_(term), replica_(replica), part_bytes_(part_bytes) {}

    /// The transaction parts (batches of writes) that have been logged for one transaction ahead of its commit. Unless
    /// they were committed, they are removed some time after this object is destroyed. Not thread-safe.
    class Staged {
      public:
        /// `number` is the commit number that the session's node assigned.
        Staged(PartStager& stager, std::uint64_t number)
            : number_(number), stager_(stager), cutter_(stager.part_bytes_) {}
        ~Staged();
        Staged(const Staged&) = delete;
        Staged& operator=(const Staged&) = delete;

        std::uint64_t number() const { return number_; }
        /// Returns the number of bytes of writes that PartStager::add() has accepted.
        std::uint64_t bytes() const { return bytes_; }
        /// Returns the keys of all the transaction's writes, or nullptr if PartStager::add() was never called.
        std::shared_ptr<const WrittenKeys> keys() const { return keys_; }
        /// Returns how many of the transaction's leading parts contain writes in ascending key order; see
        /// CommitParts::sorted.
        std::size_t sorted_parts() const { return sorted_parts_; }
        /// Returns the log entry that lets replicas start writing table files for the key-ordered transaction parts
        /// from number `first_new` on. `is_last` means that no more such parts follow.
        PrepareParts announcement(std::size_t first_new, bool is_last) const;
        /// Records that the commit entry is in the log, so that the transaction's logged writes are kept.
        void committed() { committed_ = true; }

      private:
        friend class PartStager;

        const std::uint64_t number_;
        PartStager& stager_;
        PartSplitter cutter_;
        std::uint64_t bytes_ = 0;
        std::shared_ptr<WrittenKeys> keys_;
        std::set<std::uint64_t> numbers_;
        std::vector<PartRef> parts_;
        std::size_t sorted_parts_ = 0;
        std::string commit_entry_;  // the result of finish(), for a retried commit request
        bool committed_ = false;
    };

    using GoOn = std::function<bool()>;
    /// Appends the next chunk of a large transaction's writes, which may be cut at any byte, to the log. Fails with
    /// 57P03 or 08006 if this node loses the leadership or `go_on` returns false; the chunk then counts as not added.
    Status add(Staged& staged, const WriteChunk& piece, bool sync, const GoOn& go_on);
    /// Logs as transaction parts the writes of `entry` (a WriteTransaction or a Notify), unless they fit into the
    /// commit record. Returns the entry to commit, which refers to all of the transaction's parts. Fails as add() does.
    Result<std::string> finish(Staged& staged, std::string_view entry, bool sync,
                               const GoOn& go_on);
    /// Returns whether, since the last call, a transaction may have ended without committing the parts that it logged.
    bool suspects_dead_parts() { return suspects_.exchange(false); }
    /// Returns the orphaned transaction parts: logged writes that no transaction will commit.
    Result<std::vector<PartRef>> dead_parts(MvccStore& store);

  private:
    Status place(Staged& staged, const std::vector<std::string>& parts, bool sync,
                 const GoOn& go_on);
    std::uint64_t next_number(Staged& staged);
    void end(const std::set<std::uint64_t>& numbers);

    const RaftTerm term_;
    Replica& replica_;
    const std::size_t part_bytes_;
    std::mutex mutex_;
    std::uint64_t last_number_ = 0;
    std::set<std::uint64_t> live_;
    std::atomic<bool> suspects_{true};  // earlier leaders may have left orphaned transaction parts
};

}  // namespace aerolith
