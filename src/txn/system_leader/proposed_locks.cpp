#include "txn/system_leader/proposed_locks.h"

#include <array>
#include <map>
#include <mutex>

#include "cluster/state/lock_traces.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

/// A conflict of any other lock has another verdict.
static bool is_answerable_for(const LockCondition& lock) {
    return !lock.is_from_commit_group && lock.since != Timestamp();
}

struct ProposedLocks::State {
    using Name = std::tuple<LockCondition::Space, std::uint32_t, std::uint64_t>;
    /// By trace mode: how many conditions leave such a trace, and how many it would fail.
    struct Uses {
        std::array<int, LockCondition::kModes + 1> leaving{}, excluding{};
        bool operator==(const Uses&) const = default;
    };

    static Name name_of(const LockCondition& lock) {
        return {lock.name.space, lock.name.high, lock.name.low};
    }

    /// The order of the commits in the log is still open, so this checks both.
    bool conflicts(const LockCondition& lock) const {
        const auto found = uses.find(name_of(lock));
        if (found == uses.end()) return false;
        for (std::uint8_t mode = 1; mode <= LockCondition::kModes; ++mode) {
            if ((lock.mode == mode && found->second.excluding[mode] > 0) ||
                (is_answerable_for(lock) && lock.excludes(mode) && found->second.leaving[mode] > 0))
                return true;
        }
        return false;
    }

    void count(const std::vector<LockCondition>& locks, int change) {
        for (const LockCondition& lock : locks) {
            const auto entry = uses.try_emplace(name_of(lock)).first;
            for (std::uint8_t mode = 1; mode <= LockCondition::kModes; ++mode) {
                if (lock.mode == mode) entry->second.leaving[mode] += change;
                if (is_answerable_for(lock) && lock.excludes(mode))
                    entry->second.excluding[mode] += change;
            }
            if (entry->second == Uses()) uses.erase(entry);
        }
    }

    std::mutex mutex;
    std::map<Name, Uses> uses;
};

ProposedLocks::ProposedLocks() : state_(std::make_shared<State>()) {}

// The traces are read last: a commit that is no longer registered has left its traces in the store.
Result<std::shared_ptr<void>> ProposedLocks::admit(MvccStore& store,
                                                   const std::vector<LockCondition>& locks) {
    std::unique_lock guard(state_->mutex);
    for (const LockCondition& lock : locks)
        if (state_->conflicts(lock)) return std::shared_ptr<void>();
    state_->count(locks, 1);
    guard.unlock();
    std::shared_ptr<void> registration(state_.get(), [state = state_, locks](void*) {
        const std::lock_guard ending(state->mutex);
        state->count(locks, -1);
    });
    for (const LockCondition& lock : locks) {
        if (is_answerable_for(lock) && TRY(LockTraces::find_conflict(store, lock)).commit)
            return std::shared_ptr<void>();
    }
    return registration;
}

}  // namespace aerolith
