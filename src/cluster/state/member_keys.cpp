#include "cluster/state/member_keys.h"

#include "cluster/commands/set_admin_state.h"
#include "cluster/commands/set_member.h"

namespace aerolith {

static Result<PublicKey> decode_member_key(std::string_view value) {
    ByteReader reader(value);
    return TRY(decode_body<MemberKey>(reader)).bytes;
}

Result<MemberKeys> read_member_keys(MvccStore& store) {
    constexpr std::string_view kPrefix = state_names::kMemberKeyPrefix;
    MemberKeys keys;
    const auto states = store.iterate_state(kPrefix);
    for (states->seek(kPrefix); states->valid(); states->next()) {
        if (states->key().size() != kPrefix.size() + sizeof(RaftNode))
            return Error(SqlState::kDataCorrupted, "stored list of the members' keys is corrupt");
        const PublicKey key = TRY(decode_member_key(states->value()));
        keys[load_big<RaftNode>(states->key().data() + kPrefix.size())] = key;
    }
    TRY(states->status());
    return keys;
}

Result<std::optional<PublicKey>> read_member_key(MvccStore& store, RaftNode node) {
    std::optional<PublicKey> key;
    if (std::string value; TRY(store.get_state(state_names::member_key(node), value)))
        key = TRY(decode_member_key(value));
    return key;
}

Result<std::set<RaftNode>> read_member_ids(MvccStore& store) {
    constexpr std::string_view kPrefix = state_names::kMemberPrefix;
    std::set<RaftNode> nodes;
    const auto states = store.iterate_state(kPrefix);
    for (states->seek(kPrefix); states->valid(); states->next())
        if (states->key().size() == kPrefix.size() + sizeof(RaftNode) && !states->value().empty())
            nodes.insert(load_big<RaftNode>(states->key().data() + kPrefix.size()));
    TRY(states->status());
    return nodes;
}

Result<bool> is_removed_member(MvccStore& store, RaftNode node) {
    std::string address;
    const bool written = TRY(store.get_state(state_names::member(node), address));
    return written && address.empty();
}

Result<bool> has_revoked_key(MvccStore& store, RaftNode node) {
    if (std::string flags; TRY(store.get_state(state_names::standing(node), flags)) &&
                           flags.size() == 1 &&
                           decode_admin_state(static_cast<std::uint8_t>(flags[0])).quarantined)
        return true;
    return is_removed_member(store, node);
}

}  // namespace aerolith
