#pragma once

#include <boost/unordered/unordered_flat_map.hpp>
#include <string>
#include <vector>

#include "cluster/commands/lock_condition.h"
#include "txn/locks/lock_conflicts.h"
#include "txn/locks/lock_name.h"
#include "txn/writes/write_set.h"

namespace aerolith {

/// A row lock, object lock or advisory lock that a transaction names in its commit. Prepared transactions store it.
struct NamedLock {
    LockName name;
    Timestamp since;         ///< the newest commit at the grant
    std::string key{};       ///< of the locked row; empty for other locks
    bool is_absent = false;  ///< the key had no row when the transaction first locked it

    void fields(auto& archive) { archive(name, since, key, is_absent); }
};

/// The locks that a transaction in byzantine mode names in its commit: the first LockCondition::kMaxPerCommit, or fewer
/// if their keys reach kMaxKeyBytes. See docs/internals/byzantine-locks.md. Not thread-safe.
class NamedLocks {
  public:
    static constexpr std::size_t kMaxKeyBytes = 4u << 20;

    /// Returns false if the lock is already named or implied, or a limit is reached.
    bool accepts(const LockName& name) const;
    /// REQUIRES: accepts(lock.name)
    void add(NamedLock lock);
    /// Undoes the last add().
    void remove_last();
    const std::vector<NamedLock>& all() const { return locks_; }

    /// Returns the commit conditions for the locks. `writes` is nullptr if the transaction has none.
    /// `has_commit_groups` is true if those groups store the rows of tables. Fails if a spill file cannot be read.
    Result<std::vector<LockCondition>> conditions(const WriteSet* writes,
                                                  bool has_commit_groups) const;

  private:
    std::vector<NamedLock> locks_;
    boost::unordered_flat_map<LockTag, LockMask, LockTagHash> modes_;
    std::size_t key_bytes_ = 0;
};

}  // namespace aerolith
