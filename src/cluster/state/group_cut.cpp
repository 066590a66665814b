#include "cluster/state/group_cut.h"

#include "cluster/commands/group_commit.h"
#include "cluster/shards/group_directory.h"
#include "cluster/state/group_decisions.h"
#include "cluster/state/member_keys.h"
#include "storage/encoding/fields.h"

namespace aerolith {

void GroupCut::add_entry(std::uint64_t distance) {
    entries.resize(std::max(entries.size(), distance / 8 + 1));
    entries[distance / 8] = static_cast<char>(entries[distance / 8] | 1 << distance % 8);
}

bool GroupCut::has_entry(std::string_view entries, std::uint64_t distance) {
    return distance < kMaxSpan && distance / 8 < entries.size() &&
           (entries[distance / 8] >> distance % 8 & 1) != 0;
}

std::string GroupCut::signed_bytes(std::string_view cluster, std::string_view key,
                                   const CommitConditions& conditions) const {
    return "aerolith cut " +
           LoggedWrites::hash(encode_fields(cluster, key, entries, authors, conditions.locks,
                                            conditions.held_locks, conditions.commits_prepared));
}

Result<std::size_t> signatures_for_cut(MvccStore& store, std::uint64_t group) {
    const GroupDirectory directory = TRY(GroupDirectory::read(store));
    const GroupSpec* spec = directory.find(group);
    if (!spec) return std::size_t{0};
    const std::size_t faults = max_faulty_voters(
        ReplicationMode::kByzantine,
        spec->members.empty() ? TRY(read_member_ids(store)).size() : spec->members.size());
    return faults == 0 ? 0 : faults + 1;
}

Result<bool> is_signed_by_member(MvccStore& store, const SigningOptions& signing,
                                 std::string_view bytes, const CutSignature& signature) {
    const std::optional<PublicKey> key = TRY(read_member_key(store, signature.node));
    return key && !TRY(has_revoked_key(store, signature.node)) &&
           signing.signatures->verify(*key, bytes, signature.bytes);
}

// An honest node signs only for a group whose rows it has, so the signers need not be the current members.
Result<bool> is_confirmed_cut(MvccStore& store, const SigningOptions& signing, std::string_view key,
                              const GroupCut& cut, const CommitConditions& conditions) {
    const std::size_t needed = TRY(signatures_for_cut(store, group_of_decision_key(key)));
    const std::string bytes = cut.signed_bytes(signing.cluster, key, conditions);
    std::set<RaftNode> signers;
    for (const CutSignature& signature : cut.signatures)
        if (!signers.insert(signature.node).second ||
            !TRY(is_signed_by_member(store, signing, bytes, signature)))
            return false;
    return needed > 0 && signers.size() >= needed;
}

}  // namespace aerolith
