#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>

#include "cluster/groups/part_service.h"
#include "cluster/shard_map.h"
#include "txn/leader/part_cutter.h"
#include "txn/leader/write_stream.h"
#include "txn/written_keys.h"

namespace aerolith {

/// How much a transaction writes decides where that goes.
struct PartSizes {
    /// Up to here all is in the commit record: one round, whatever groups the shards have.
    std::size_t record = 64u << 10;
    /// At most so much where nodes lack rows, for all get the record.
    std::size_t record_to_all = 2u << 10;
    /// What one entry of a log holds at most; whoever commits sends two at a time.
    std::size_t part = 4u << 20;
};

/// Of one term's leader: brings what transactions write to shards with groups of their own, and all
/// that large ones write, into the logs of these groups before they commit. Thread-safe.
class PartStager {
  public:
    /// `parts`: nullptr where there is one group only, for good. `names_keys`: whether commits say
    /// where the keys of their parts lie.
    PartStager(RaftTerm term, const ShardMap& map, PartLogs* parts, const PartSizes& sizes,
               std::function<bool()> names_keys)
        : term_(term),
          map_(map),
          parts_(parts),
          sizes_(sizes),
          names_keys_(std::move(names_keys)) {}

    /// One transaction's parts. They are dropped some time after this is gone, unless they have
    /// been committed. Used by one thread at a time.
    class Staged {
      public:
        /// `number`: the commit's, as its gateway numbers it.
        Staged(PartStager& stager, std::uint64_t number)
            : number_(number), stager_(stager), cutter_(stager.sizes_.part) {}
        ~Staged();
        Staged(const Staged&) = delete;
        Staged& operator=(const Staged&) = delete;

        std::uint64_t number() const { return number_; }
        /// What add() has taken.
        std::uint64_t bytes() const { return bytes_; }
        /// Of all its writes, when some were added; else nullptr.
        std::shared_ptr<const WrittenKeys> keys() const { return keys_; }
        /// Returns how many of the first parts have ascending writes; see CommitParts::sorted.
        std::size_t sorted_parts() const { return sorted_parts_; }
        /// Returns the entry that announces the sorted parts from `first_new` on.
        PrepareParts announcement(std::size_t first_new, bool is_last) const;
        /// Its entry is in the log.
        void committed() { committed_ = true; }

      private:
        friend class PartStager;

        void note(std::string_view key, const Shard& shard);
        std::vector<PartKeys> keys_of_parts() const;

        const std::uint64_t number_;
        PartStager& stager_;
        PartCutter cutter_;
        std::uint64_t bytes_ = 0;
        std::shared_ptr<WrittenKeys> keys_;
        std::set<std::uint64_t> numbers_;
        std::vector<PartName> parts_;
        std::size_t sorted_parts_ = 0;
        /// Of each shard, in its group, from the first key to the last; when commits say so.
        std::optional<std::map<std::pair<std::uint64_t, ShardId>, KeySpan>> spans_;
        bool committed_ = false;
    };

    using GoOn = std::function<bool()>;
    using OnKey = std::function<void(std::string_view key)>;
    /// The next piece of what a large transaction writes, cut anywhere. 57P03: a group has no
    /// leader, or `go_on` says no; nothing was taken then.
    Status add(Staged& staged, const WritePiece& piece, bool sync, const GoOn& go_on,
               const OnKey& on_key);
    /// A transaction's entry (a WriteTransaction or a Notify) as it is to be committed, with what
    /// was added before. Fails as add() does.
    Result<std::string> finish(Staged& staged, std::string_view entry, bool sync,
                               const GoOn& go_on);
    /// Whether there may be parts that nobody will commit, which was not asked since.
    bool suspects_dead_parts() { return suspects_.exchange(false); }
    /// Those that nobody will commit. Waits for other nodes.
    Result<std::vector<PartName>> dead_parts(MvccStore& store);

  private:
    std::size_t most_in_record() const;
    void begin(Staged& staged);
    Status place(Staged& staged, const std::vector<PartCutter::Part>& parts, bool sync,
                 const GoOn& go_on);
    std::uint64_t next_number(Staged& staged);
    void end(const std::set<std::uint64_t>& numbers);

    const RaftTerm term_;
    const ShardMap& map_;
    PartLogs* const parts_;
    const PartSizes sizes_;
    const std::function<bool()> names_keys_;
    std::mutex mutex_;
    std::uint64_t last_number_ = 0;
    std::set<std::uint64_t> live_;
    std::atomic<bool> suspects_{true};  // earlier leaders may have left some
};

}  // namespace aerolith
