#pragma once

#include "cluster/signing/signing_guards.h"
#include "cluster/state/committed_share.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

// The rows in which the system group decides the commits of the commit groups in byzantine mode; see
// docs/internals/byzantine-groups.md. Numbers in keys are u64 BE.
//   system index 32: 'd' group index -> a CommittedShare, or empty to abort: the outcome of the `Prepare` at this log index
//                    'c' group index -> a GroupCut, which commits this entry and some earlier ones
//                    'f' group       -> a log index (u64 LE); the group's decisions and cuts up to it are deleted
//                    'h' group ~count node -> empty; a commit of this gateway has depended on this handover of the group
//                    'r' group node  -> a log index (u64 LE); this member has durably resolved each `Prepare` up to it

struct CheckedShare;

inline constexpr std::string_view kDecisionIndexPrefix{"\0\0\0\x20", 4};
/// The prefix of the system group's votes, which is followed by the name of a commit.
inline constexpr std::string_view kVoteIndexPrefix{"\0\0\0\x1e", 4};

std::string decision_key(std::uint64_t group, std::uint64_t index);
std::string cut_key(std::uint64_t group, std::uint64_t index);
std::string deleted_decisions_key(std::uint64_t group);
std::string handover_mark_key(std::uint64_t group, std::uint64_t count, std::uint64_t node);
std::string resolved_mark_key(std::uint64_t group, std::uint64_t node);
/// Returns the node in the name of a commit (CommitId::name()), or 0 if the name is too short.
std::uint64_t gateway_of_commit(std::string_view name);
/// Returns the group of a decision_key() or cut_key().
std::uint64_t group_of_decision_key(std::string_view key);
/// Returns the log index of a decision_key() or cut_key().
std::uint64_t number_of_decision_key(std::string_view key);
bool is_cut_key(std::string_view key);
/// Returns whether the log entry of a WriteTransaction begins with the insertion of a cut.
bool inserts_cut(std::string_view transaction);

/// The outcome of one `Prepare`.
struct GroupDecision {
    enum class Kind : std::uint8_t { kUndecided, kCommitted, kAborted, kDeleted };
    Kind kind = Kind::kUndecided;
    Timestamp at;  ///< the system group's commit that has decided it, for kCommitted and kAborted
};

/// Reads the outcomes of a group's `Prepare` entries, as of the last commit that the system group had completely applied
/// at read(). Of a decision and the cuts of an entry, the earliest counts. Not thread-safe.
class GroupDecisions {
  public:
    /// Reads the cuts of the entries from `first` to `last`, to which the methods are limited.
    static Result<GroupDecisions> read(MvccStore& store, std::uint64_t group, std::uint64_t first,
                                       std::uint64_t last);

    /// Returns the outcome, whose commit may not be visible yet. A decision to commit counts as an abort unless it names
    /// the share's gateway and digest, covers its scope, and is above its fence. The result is kUndecided if the
    /// installation of a snapshot has interfered.
    Result<GroupDecision> of(const CheckedShare& share, SigningGuards guards = {}) const;

  private:
    struct Cut {
        std::uint64_t last;
        Timestamp at;
        std::string entries;
    };
    GroupDecisions(MvccStore& store, std::uint64_t group) : store_(&store), group_(group) {}

    MvccStore* store_;
    std::uint64_t group_;
    std::uint64_t replacements_ = store_->replacements();
    Timestamp complete_;
    std::vector<Cut> cuts_;
};

/// Returns GroupDecisions::of() for one share.
Result<GroupDecision> read_group_decision(MvccStore& store, std::uint64_t group,
                                          const CheckedShare& share, SigningGuards guards = {});
/// Returns whether the `Prepare` at `index` has an outcome, or had one that is deleted.
Result<bool> is_prepare_decided(MvccStore& store, std::uint64_t group, std::uint64_t index);
/// Returns the value of a resolved_mark_key(), or 0.
Result<std::uint64_t> read_resolved_mark(MvccStore& store, std::uint64_t group, std::uint64_t node);
/// Returns whether 2f + 1 nodes have marked the group's log as resolved up to `index`, for the group's f.
Result<bool> is_resolved_by_quorum(MvccStore& store, std::uint64_t group, std::uint64_t index);
/// Returns the newest commit that this node has applied in the system group, so that no further decision is at or below
/// it. Returns 0 while the node installs a snapshot.
Result<Timestamp> last_system_commit(MvccStore& store);
/// Like last_system_commit(), but includes the closed timestamps. In crash mode, the oracle still commits below those.
Result<Timestamp> decided_through(MvccStore& store);
/// Returns the log index up to which the group's decisions are deleted, or 0.
Result<std::uint64_t> last_deleted_decision(MvccStore& store, std::uint64_t group);

/// How far a member has applied its group's log.
struct MemberProgress {
    Timestamp fence;              ///< see checked_records::kFence; must be read before the others
    std::uint64_t handovers = 0;  ///< the group's own count in its handover clock
    std::uint64_t index = 0;
};
/// Returns whether a decision, a cut or a handover mark that can matter at `at` is ahead of the member. Rows at or below the
/// fence cannot matter, because a true one refers to an entry before the fence. REQUIRES: `at` is visible.
Result<bool> has_claim_ahead(MvccStore& store, std::uint64_t group, const MemberProgress& member,
                             Timestamp at);

}  // namespace aerolith
