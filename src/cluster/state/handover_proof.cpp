#include "cluster/state/handover_proof.h"

#include "cluster/commands/group_commit.h"
#include "cluster/commands/set_group_repairs.h"
#include "cluster/shards/dropped_indexes.h"
#include "cluster/shards/group_directory.h"
#include "cluster/state/group_decisions.h"
#include "cluster/state/member_keys.h"
#include "storage/encoding/fields.h"

namespace aerolith {
namespace {

class HandoverVerifier {
  public:
    HandoverVerifier(MvccStore& store, const SigningOptions& signing, std::uint64_t group,
                     const ChangeOwnership& change, bool may_be_old)
        : store_(store),
          signing_(signing),
          group_(group),
          change_(change),
          step_(*change.step),
          may_be_old_(may_be_old) {}

    Result<bool> run() {
        if (std::max(change_.next.horizon, change_.next.adopted_at) > TRY(decided_through(store_)))
            return false;
        directory_ = TRY(GroupDirectory::read(store_));
        switch (step_.kind) {
            case HandoverStep::Kind::kRelease:
                return check_release();
            case HandoverStep::Kind::kAdoption:
                return check_adoption();
            case HandoverStep::Kind::kErasure:
                return check_erasure();
            case HandoverStep::Kind::kRepair:
                return check_repair();
        }
        return false;
    }

  private:
    // The shard map can change at any time, so the rule uses all of its past assignments.
    Result<bool> was_assigned(std::uint64_t group, const SpanSet& keys) {
        const std::optional<SpanSet> assigned = TRY(read_assigned_keys(store_, group));
        return directory_.find(group) && (!assigned || assigned->covers_all(keys));
    }

    Result<bool> check_release() {
        const GroupOwnership& next = change_.next;
        if (!next.outgoing || (directory_.has_ended(next.recipient) && !may_be_old_)) return false;
        return was_assigned(next.recipient, *next.outgoing);
    }

    Result<bool> check_adoption() {
        const SpanSet& keys = change_.adopted.keys;
        if (directory_.is_lost(step_.from) && TRY(adopts_only_purged_keys())) return true;
        if (!TRY(was_assigned(step_.from, keys))) return false;
        return is_signed_by(step_.from, [&](const HandoverSignature& signature) {
            return signed_release(signing_.cluster, group_, keys, step_, signature.horizon);
        });
    }

    /// A lost group has no members to sign a release; see survey_groups().
    Result<bool> adopts_only_purged_keys() {
        const auto is_zero = [](std::uint64_t count) { return count == 0; };
        if (group_ != kFirstCommitGroup || step_.digest != digest_of_versions({}) ||
            std::ranges::count_if(step_.clock.counts, std::not_fn(is_zero)) != 1)
            return false;
        return TRY(read_purged_keys(store_)).covers_all(change_.adopted.keys);
    }

    Result<bool> check_erasure() {
        const GroupOwnership& next = change_.next;
        if (directory_.is_lost(next.recipient)) return true;
        return is_signed_by(next.recipient, [&](const HandoverSignature&) {
            return signed_adoption(signing_.cluster, next.recipient, group_, next.clock.of(group_));
        });
    }

    Result<bool> check_repair() {
        const std::vector<GroupRepair> repairs = TRY(read_group_repairs(store_));
        return std::ranges::any_of(
            repairs, [&](const GroupRepair& repair) { return may_be_old_ || !repair.is_finished; });
    }

    /// An honest node signs only for a group whose rows it has, so the signers need not be the current members.
    Result<bool> is_signed_by(std::uint64_t group, const auto& signed_bytes) {
        const GroupSpec* spec = directory_.find(group);
        if (!spec) return false;
        std::set<RaftNode> nodes = TRY(read_member_ids(store_));
        const std::size_t faults =
            max_faulty_voters(ReplicationMode::kByzantine,
                              spec->members.empty() ? nodes.size() : spec->members.size());
        MemberKeys keys = TRY(read_member_keys(store_));
        std::size_t signers = 0;
        for (const HandoverSignature& signature : step_.signatures) {
            const auto key = keys.extract(signature.node);
            if (key && (may_be_old_ || !TRY(has_revoked_key(store_, signature.node))) &&
                signing_.signatures->verify(key.mapped(), signed_bytes(signature),
                                            signature.bytes) &&
                ++signers > faults)
                return true;
        }
        return false;
    }

    MvccStore& store_;
    const SigningOptions& signing_;
    const std::uint64_t group_;
    const ChangeOwnership& change_;
    const HandoverStep& step_;
    const bool may_be_old_;
    GroupDirectory directory_;
};

}  // namespace

std::string digest_of_versions(const std::vector<SpanVersions::Version>& versions) {
    return LoggedWrites::hash(encode_fields(versions));
}

std::string signed_release(std::string_view cluster, std::uint64_t recipient, const SpanSet& keys,
                           const HandoverStep& step, Timestamp horizon) {
    return "aerolith release " +
           LoggedWrites::hash(encode_fields(cluster, recipient, step.from, keys, step.clock.counts,
                                            step.time, step.digest, horizon));
}

std::string signed_adoption(std::string_view cluster, std::uint64_t recipient, std::uint64_t from,
                            std::uint64_t count) {
    return "aerolith adoption " + encode_fields(cluster, recipient, from, count);
}

Result<bool> is_justified_handover(MvccStore& store, const SigningOptions& signing,
                                   std::uint64_t group, const ChangeOwnership& change,
                                   bool may_be_old) {
    return HandoverVerifier(store, signing, group, change, may_be_old).run();
}

}  // namespace aerolith
