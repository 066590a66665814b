#pragma once

#include <functional>
#include <map>

#include "cluster/commands/checked_commit.h"

namespace aerolith {

/// Checks the LockConditions of the commits in one apply batch. A *trace* records the last commit of a transaction that
/// held a lock in one mode. The traces are replicated state, in a hash table of fixed size whose buckets evict their
/// oldest trace. See docs/internals/byzantine-locks.md. Not thread-safe.
class LockTraces {
  public:
    static constexpr int kBucketBits = 20;  ///< for each LockCondition::Space
    static constexpr std::size_t kTracesPerBucket = 16;

    /// Returns the commit timestamp of the row at `key`; 0 if there is none, and nullopt if not all nodes store it.
    using VersionOf = std::function<Result<std::optional<Timestamp>>(std::string_view key)>;

    explicit LockTraces(ApplyContext& context) : context_(context) {}

    /// Returns the number of the bucket that holds the traces of a lock. It determines their place on disk.
    static std::uint32_t bucket_of(const LockCondition::Name& name);

    struct Conflict {
        std::optional<Timestamp> commit;  ///< of the oldest trace that fails the condition
        bool may_be_evicted = false;
    };
    /// Checks a condition against the traces in the store. Thread-safe.
    static Result<Conflict> find_conflict(MvccStore& store, const LockCondition& lock);

    /// Returns kCommitted if all of CommitConditions::held_locks hold. Fails only if the store fails.
    Result<CommitVerdict> check(const CommitConditions& conditions, const VersionOf& version_of);
    /// Adds the traces of a commit to the batch. Idempotent, because a large commit is applied again after a crash.
    Status record(const CommitConditions& conditions, Timestamp commit);

  private:
    struct Trace {
        LockCondition::Name name;
        std::uint8_t mode = 0;
        Timestamp commit;

        void fields(auto& archive) { archive(name, mode, commit); }
    };
    struct Bucket {
        Timestamp evicted;          ///< the commit of the last evicted trace
        std::vector<Trace> traces;  ///< oldest first

        std::optional<Timestamp> first_conflict(const LockCondition& lock) const;
        void fields(auto& archive) { archive(evicted, traces); }
    };

    Result<Bucket> read(std::uint32_t number);

    ApplyContext& context_;
    std::map<std::uint32_t, Bucket> changed_;  // by this batch; the store does not have them yet
};

}  // namespace aerolith
