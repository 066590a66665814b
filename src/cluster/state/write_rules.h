#pragma once

#include <map>
#include <string_view>

#include "cluster/signing/signing_guards.h"
#include "cluster/state/commit_decision.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

// The rules for the writes in a checked log; see docs/internals/byzantine-entries.md. `writes` are encoded as in a
// WriteTransaction, and may be arbitrary bytes.

/// Returns whether the writes decode, and each key has an index id and the form that its index requires.
bool are_valid_writes(std::string_view writes);

/// Returns whether no two writes of a commit at this timestamp store the same key. Their effect would depend on whether
/// the commit shares its batch. REQUIRES: are_valid_writes().
bool have_distinct_keys(std::string_view writes, Timestamp commit);

/// Checks that a commit changes no decision (group_decisions.h). The members of a commit group read a decision at
/// different times, and must find the same outcome, or that it is deleted.
class DecisionWrites {
  public:
    /// Adds writes of the commit. Returns false if one is invalid. REQUIRES: are_valid_writes().
    bool add(std::string_view writes);
    /// Returns whether are_allowed() depends on the store.
    bool deletes() const { return !deleted_.empty() || !marked_.empty(); }
    /// Returns whether the commit marks the decisions that it deletes as deleted, takes no such mark back, and
    /// moves none beyond the part of the log that the group's members have resolved.
    Result<bool> are_allowed(MvccStore& store) const;

  private:
    // By group: the highest index of a deleted decision, and the new value of deleted_decisions_key()
    std::map<std::uint64_t, std::uint64_t> deleted_, marked_;
};

/// Returns kNotAuthorized if the writes of a commit that `gateway` has signed contain another node's decision to commit,
/// vote or resolved mark, and kDecisionDeleted if they decide a `Prepare` again. Otherwise returns kCommitted.
Result<CommitVerdict> check_decision_author(MvccStore& store, std::string_view writes,
                                            std::uint64_t gateway, SigningGuards guards);

}  // namespace aerolith
