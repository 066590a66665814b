#include "cluster/state/lock_traces.h"

#include <algorithm>

namespace aerolith {

static CommitVerdict verdict_of_conflict(const LockCondition& lock, CommitVerdict in_system_group) {
    if (lock.since == Timestamp()) return CommitVerdict::kLockUnverifiable;
    return lock.is_from_commit_group ? CommitVerdict::kGroupLockConflict : in_system_group;
}

// Fibonacci hashing (Knuth, The Art of Computer Programming, section 6.4)
std::uint32_t LockTraces::bucket_of(const LockCondition::Name& name) {
    constexpr std::uint64_t kGoldenRatio = 0x9E3779B97F4A7C15;
    const std::uint64_t hash = (name.low ^ name.high * kGoldenRatio) * kGoldenRatio;
    return static_cast<std::uint32_t>(name.space) << kBucketBits |
           static_cast<std::uint32_t>(hash >> (64 - kBucketBits));
}

Result<LockTraces::Bucket> LockTraces::read(std::uint32_t number) {
    if (const auto found = changed_.find(number); found != changed_.end()) return found->second;
    std::string value;
    if (!TRY(context_.batch().get_state(state_names::lock_traces(number), value))) return Bucket();
    return decode_fields<Bucket>(value);
}

std::optional<Timestamp> LockTraces::Bucket::first_conflict(const LockCondition& lock) const {
    for (const Trace& trace : traces) {
        if (trace.name == lock.name && trace.commit > lock.since && lock.excludes(trace.mode))
            return trace.commit;
    }
    return std::nullopt;
}

Result<LockTraces::Conflict> LockTraces::find_conflict(MvccStore& store,
                                                       const LockCondition& lock) {
    std::string value;
    if (!TRY(store.get_state(state_names::lock_traces(bucket_of(lock.name)), value)))
        return Conflict();
    const Bucket bucket = TRY(decode_fields<Bucket>(value));
    return Conflict{bucket.first_conflict(lock), bucket.evicted > lock.since};
}

Result<CommitVerdict> LockTraces::check(const CommitConditions& conditions,
                                        const VersionOf& version_of) {
    if (conditions.held_locks.size() > LockCondition::kMaxPerCommit)
        return CommitVerdict::kLockUnverifiable;
    for (const LockCondition& lock : conditions.held_locks) {
        if (lock.name.space > LockCondition::Space::kAdvisory || lock.mode > LockCondition::kModes)
            return CommitVerdict::kLockUnverifiable;
        const Bucket bucket = TRY(read(bucket_of(lock.name)));
        if (bucket.first_conflict(lock))
            return verdict_of_conflict(lock, CommitVerdict::kLockConflict);
        if (bucket.evicted > lock.since && !conditions.commits_prepared)
            return CommitVerdict::kLockUnverifiable;
        if (lock.row_key.empty()) continue;
        const std::optional<Timestamp> version = TRY(version_of(lock.row_key));
        if (!version) return CommitVerdict::kLockUnverifiable;
        if (*version > lock.since)
            return verdict_of_conflict(lock, CommitVerdict::kLockedRowChanged);
    }
    return CommitVerdict::kCommitted;
}

Status LockTraces::record(const CommitConditions& conditions, Timestamp commit) {
    for (const LockCondition& lock : conditions.held_locks) {
        if (lock.mode == 0) continue;
        const std::uint32_t number = bucket_of(lock.name);
        Bucket bucket = TRY(read(number));
        std::erase_if(bucket.traces, [&](const Trace& trace) {
            return trace.name == lock.name && trace.mode == lock.mode;
        });
        if (bucket.traces.size() == kTracesPerBucket) {
            bucket.evicted = bucket.traces.front().commit;
            bucket.traces.erase(bucket.traces.begin());
        }
        bucket.traces.push_back({lock.name, lock.mode, commit});
        context_.put_state(state_names::lock_traces(number), encode_fields(bucket));
        changed_[number] = std::move(bucket);
    }
    return {};
}

}  // namespace aerolith
