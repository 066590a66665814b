#pragma once

#include <boost/unordered/unordered_flat_map.hpp>

#include "txn/group_leader/pending_commit.h"

namespace aerolith {

/// The pending commits of a group, by transaction. Their keys are hashed, so that the cost of a request without a
/// conflict does not grow with the number of clients. Not thread-safe.
class PendingCommits {
  public:
    auto begin() const { return commits_.begin(); }
    auto end() const { return commits_.end(); }
    bool empty() const { return commits_.empty(); }
    auto find(GlobalTransactionId id) const { return commits_.find(id); }
    bool contains(GlobalTransactionId id) const { return commits_.contains(id); }
    /// Returns whether `commit` itself, and not another attempt of its transaction, is pending.
    bool contains(const PendingCommitPtr& commit) const {
        const auto found = commits_.find(commit->id.transaction);
        return found != commits_.end() && found->second == commit;
    }

    /// Replaces any earlier commit of the transaction. REQUIRES: its keys and parts do not change until erase().
    void add(const PendingCommitPtr& commit) {
        DEBUG_ASSERT(std::ranges::is_sorted(commit->keys));
        erase(commit->id.transaction);
        commits_.emplace(commit->id.transaction, commit);
        if (commit->is_large()) ++large_commits_;
        for (const std::string_view key : commit->keys) ++writes_by_hash_[hash_of(key)];
    }
    void erase(GlobalTransactionId id) {
        const auto node = commits_.extract(id);
        if (!node) return;
        if (node.mapped()->is_large()) --large_commits_;
        for (const std::string_view key : node.mapped()->keys) {
            const auto found = writes_by_hash_.find(hash_of(key));
            DEBUG_ASSERT(found != writes_by_hash_.end());
            if (--found->second == 0) writes_by_hash_.erase(found);
        }
        DEBUG_ASSERT(large_commits_ <= commits_.size());
        DEBUG_ASSERT(!commits_.empty() || writes_by_hash_.empty());
    }

    /// Returns a commit that writes `key`, or nullptr.
    PendingCommitPtr writer_of(std::string_view key) const {
        if (!may_write(key)) return nullptr;
        for (const auto& [id, commit] : commits_)
            if (commit->writes(key)) return commit;
        return nullptr;
    }
    /// Returns false only if no commit writes any of the keys.
    bool may_write_any(const auto& keys) const {
        return std::ranges::any_of(keys, [this](std::string_view key) { return may_write(key); });
    }

  private:
    static std::size_t hash_of(std::string_view key) { return std::hash<std::string_view>()(key); }
    bool may_write(std::string_view key) const {
        return large_commits_ > 0 || writes_by_hash_.contains(hash_of(key));
    }

    std::map<GlobalTransactionId, PendingCommitPtr> commits_;
    boost::unordered_flat_map<std::size_t, std::uint32_t> writes_by_hash_;
    std::size_t large_commits_ = 0;  // the keys of their parts are not hashed
};

}  // namespace aerolith
