#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>

#include "cluster/groups/part_service.h"
#include "cluster/shards/shard_map.h"
#include "txn/commit/written_keys.h"
#include "txn/leader/part_splitter.h"
#include "txn/leader/write_stream.h"

namespace aerolith {

/// Size thresholds, in bytes, that decide whether a transaction's writes go into its commit record or into transaction
/// parts: batches of writes that are logged before the commit.
struct PartSizes {
    /// Writes up to this total size go into the commit record, so that the commit takes one consensus round whichever
    /// Raft groups own the rows.
    std::size_t record = 64u << 10;
    /// The limit that replaces `record` when some nodes do not store all rows. It is lower because every node receives
    /// the commit record.
    std::size_t record_to_all = 2u << 10;
    /// The maximum size of the writes in one log entry. A session's node sends up to twice this much per message to the
    /// leader.
    std::size_t part = 4u << 20;
};

/// Stages a transaction's writes: appends them before the commit, in batches called transaction parts, to the logs of
/// their shards' Raft groups. It handles writes to shards with their own group, and all writes of large transactions.
/// Belongs to the leader of one term. Thread-safe.
class PartStager {
  public:
    /// `parts` is nullptr if there will only ever be one Raft group. `lists_key_ranges` returns whether a commit record
    /// must list the key ranges of the transaction parts that it refers to.
    PartStager(RaftTerm term, const ShardMap& map, PartLogs* parts, const PartSizes& sizes,
               std::function<bool()> lists_key_ranges)
        : term_(term),
          map_(map),
          parts_(parts),
          sizes_(sizes),
          lists_key_ranges_(std::move(lists_key_ranges)) {}

    /// The transaction parts (batches of writes) that have been logged for one transaction ahead of its commit. Unless
    /// they were committed, they are removed some time after this object is destroyed. Not thread-safe.
    class Staged {
      public:
        /// `number` is the commit number that the session's node assigned.
        Staged(PartStager& stager, std::uint64_t number)
            : number_(number), stager_(stager), cutter_(stager.sizes_.part) {}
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

        void note(std::string_view key, const Shard& shard);
        std::vector<PartKeys> keys_of_parts() const;

        const std::uint64_t number_;
        PartStager& stager_;
        PartSplitter cutter_;
        std::uint64_t bytes_ = 0;
        std::shared_ptr<WrittenKeys> keys_;
        std::set<std::uint64_t> numbers_;
        std::vector<PartRef> parts_;
        std::size_t sorted_parts_ = 0;
        std::string commit_entry_;  // the result of finish(), for a retried commit request
        /// The range of written keys for each Raft group and shard. Set only if the commit record lists key ranges.
        std::optional<std::map<std::pair<std::uint64_t, ShardId>, KeySpan>> spans_;
        bool committed_ = false;
    };

    using GoOn = std::function<bool()>;
    using OnKey = std::function<void(std::string_view key)>;
    /// Appends the next chunk of a large transaction's writes, which may be cut at any byte, to the logs of their Raft
    /// groups. Fails with 57P03 if a group has no leader or `go_on` returns false; the chunk then counts as not added.
    Status add(Staged& staged, const WriteChunk& piece, bool sync, const GoOn& go_on,
               const OnKey& on_key);
    /// Logs as transaction parts those writes of `entry` (a WriteTransaction or a Notify) that do not belong in the
    /// commit record. Returns the entry to commit, which refers to all of the transaction's parts. Fails as add() does.
    Result<std::string> finish(Staged& staged, std::string_view entry, bool sync,
                               const GoOn& go_on);
    /// Returns whether, since the last call, a transaction may have ended without committing the parts that it logged.
    bool suspects_dead_parts() { return suspects_.exchange(false); }
    /// Returns the orphaned transaction parts: logged writes that no transaction will commit. Blocks on requests to
    /// other nodes.
    Result<std::vector<PartRef>> dead_parts(MvccStore& store);

  private:
    std::size_t max_in_record() const;
    void begin(Staged& staged);
    Status place(Staged& staged, const std::vector<PartSplitter::Part>& parts, bool sync,
                 const GoOn& go_on);
    std::uint64_t next_number(Staged& staged);
    void end(const std::set<std::uint64_t>& numbers);

    const RaftTerm term_;
    const ShardMap& map_;
    PartLogs* const parts_;
    const PartSizes sizes_;
    const std::function<bool()> lists_key_ranges_;
    std::mutex mutex_;
    std::uint64_t last_number_ = 0;
    std::set<std::uint64_t> live_;
    std::atomic<bool> suspects_{true};  // earlier leaders may have left orphaned transaction parts
};

}  // namespace aerolith
