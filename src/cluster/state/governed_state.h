#pragma once

#include <map>

#include "cluster/commands/approve.h"
#include "cluster/commands/set_admin_state.h"
#include "cluster/commands/set_labels.h"
#include "cluster/commands/set_replication.h"
#include "cluster/commands/set_version.h"
#include "cluster/signing/signing_member.h"
#include "cluster/state/member_keys.h"

namespace aerolith {

struct CheckedEpoch;
enum class SystemEntryVerdict : std::uint8_t;

/// An in-memory copy of the members, the mode, the version and the operators' approvals, with the rules for the entries
/// that change them; see docs/internals/byzantine-entries.md#approvals. The results depend only on the system group's log,
/// so a follower can also compute them for entries that it has not applied yet. Not thread-safe.
class GovernedState {
  public:
    /// A node's further approval replaces its oldest.
    static constexpr std::size_t kMaxApprovalsPerNode = 32;

    struct Approval {
        RaftNode node = 0;
        std::int64_t signed_at = 0;
        ClusterChange change;
        void fields(auto& archive) { archive(node, signed_at, change); }
    };

    /// Reads the applied state. It is consistent only on the thread that applies the entries.
    static Result<GovernedState> read(MvccStore& store);
    /// Returns whether check() and apply() have a rule for the entry.
    static bool covers(std::string_view entry);

    /// Returns the verdict on the next entry of a checked log. REQUIRES: covers(entry).
    SystemEntryVerdict check(std::string_view entry, const SigningOptions& signing) const;
    /// Applies an entry that check() accepts, or one of a log that is not checked, and consumes its approvals.
    void apply(std::string_view entry);
    /// Returns the value of state_names::kApprovals.
    std::string encode_approvals() const { return encode_fields(record_); }

    bool is_checked() const { return epoch_.has_value(); }
    /// Returns f + 1, where f is the number of faulty members that the cluster tolerates.
    std::size_t approvals_needed() const;
    /// Returns whether changes need approvals: the log is checked, and f is at least 1.
    bool is_governed() const { return approvals_needed() > 1; }
    /// Returns the change that must be approved before `entry` is logged, or `nullopt` if there is none.
    std::optional<ClusterChange> change_of(std::string_view entry) const;
    bool is_approved(const ClusterChange& change) const;
    std::set<RaftNode> approvers_of(const ClusterChange& change) const;
    /// Returns the approvals that are neither consumed nor withdrawn, oldest first.
    const std::vector<Approval>& approvals() const { return record_.approvals; }
    /// Returns Approve::signed_at of the node's last entry, or 0.
    std::int64_t last_signed_at(RaftNode node) const;
    /// Returns the next Approve of `node`, whose keys `signing` must hold. `now` is in microseconds since 1970.
    Approve sign(RaftNode node, const SigningOptions& signing, std::int64_t now,
                 ClusterChange change, bool withdraws = false) const;

    /// Returns a member's address, or an empty string if the node is not a member.
    std::string_view address_of(RaftNode node) const;
    bool is_member(RaftNode node) const { return !address_of(node).empty(); }
    NodeAdminState standing(RaftNode node) const;
    /// Returns the node's labels in text form.
    std::string labels_of(RaftNode node) const;

  private:
    struct Signer {
        RaftNode node = 0;
        std::int64_t signed_at = 0;
        void fields(auto& archive) { archive(node, signed_at); }
    };
    struct Record {
        std::uint64_t changes_made = 0;
        std::vector<Signer> signers;
        std::vector<Approval> approvals;
        void fields(auto& archive) { archive(changes_made, signers, approvals); }
    };
    /// The verdict on an entry, provided that `change` is approved.
    struct Ruling {
        SystemEntryVerdict verdict;
        std::optional<ClusterChange> change{};
    };

    /// Does not verify the signature of an Approve.
    Ruling rule_on_entry(std::string_view entry, SigningGuards guards = {}) const;
    Ruling rule_on(const Approve& command) const;
    Ruling rule_on(const CheckedEpoch& next) const;
    Ruling rule_on(const SetMember& command, SigningGuards guards) const;
    Ruling rule_on(const SetAdminState& command) const;
    Ruling rule_on(const SetLabels& command) const;
    Ruling rule_on(const SetVersion& command) const;
    Ruling rule_on(const SetReplication& command) const;
    /// Returns whether the approval of a successor of `node` covers this change of its state.
    bool is_step_of_replacement(RaftNode node, AdminStateChange step) const;
    /// Returns whether a change to another mode is in force. REQUIRES: is_checked().
    bool has_left_byzantine_mode() const;
    void record(const Approve& command);
    void consume(const ClusterChange& change);

    std::optional<std::uint64_t> epoch_;
    std::optional<ReplicationModeChange> order_;
    std::uint32_t version_ = 0;
    std::map<RaftNode, std::string> addresses_;  // empty for a removed node
    std::map<RaftNode, std::string> labels_;
    MemberKeys keys_;
    NodeAdminStates standings_;
    Record record_;
};

}  // namespace aerolith
