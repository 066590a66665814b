#include "txn/byzantine/endorsement.h"

#include "cluster/signing/hash_chain.h"
#include "cluster/state/group_decisions.h"

namespace aerolith {
namespace {

enum class StampKind : std::uint8_t {
    kKey,        // written with the key
    kAnyWrite,   // written with any key of the index
    kBulkWrite,  // written instead of the stamps of many keys of the index
};

constexpr std::size_t kStamps = 3u << 16;

Stamp stamp_of(StampKind kind, std::uint32_t number) {
    return static_cast<Stamp>(kind) << 16 | (number & 0xffff);
}

}  // namespace

std::string stamp_key(Stamp stamp) {
    return with_big_endian(with_big_endian({}, kEndorsementIndex) + 's', stamp);
}

std::string endorsements_key(RaftNode gateway) {
    return with_big_endian(with_big_endian({}, kEndorsementIndex) + 'e', gateway);
}

void StampCollector::add_key(std::string_view key) {
    constexpr std::size_t kMaxKeys = 64;
    auto& keys =
        keys_.try_emplace(load_big<std::uint32_t>(key.data()), std::in_place).first->second;
    if (!keys) return;
    keys->insert(
        stamp_of(StampKind::kKey, load_big<std::uint32_t>(bytes_of(digest_of(key)).data())));
    if (keys->size() > kMaxKeys) keys.reset();
}

std::set<Stamp> StampCollector::of_reads() const {
    std::set<Stamp> stamps;
    for (const auto& [index, keys] : keys_) {
        stamps.insert(stamp_of(keys ? StampKind::kBulkWrite : StampKind::kAnyWrite, index));
        if (keys) stamps.insert(keys->begin(), keys->end());
    }
    return stamps;
}

std::set<Stamp> StampCollector::of_writes() const {
    std::set<Stamp> stamps;
    for (const auto& [index, keys] : keys_) {
        stamps.insert(stamp_of(StampKind::kAnyWrite, index));
        if (keys)
            stamps.insert(keys->begin(), keys->end());
        else
            stamps.insert(stamp_of(StampKind::kBulkWrite, index));
    }
    return stamps;
}

void EndorsedCommit::add(std::string_view key, std::optional<std::string_view> row) {
    static const std::size_t kStampBytes = stamp_key(0).size(),
                             kDecisionBytes = decision_key(0, 0).size();
    if (key.size() == kStampBytes && row) {
        const auto stamp = load_big<Stamp>(key.data() + key.size() - sizeof(Stamp));
        if (key == stamp_key(stamp)) stamps.insert(stamp);
    } else if (key.size() == kDecisionBytes && key.starts_with(kDecisionIndexPrefix)) {
        const SharePlace place{
            load_big<std::uint64_t>(key.data() + key.size() - 2 * sizeof(std::uint64_t)),
            number_of_decision_key(key)};
        if (key == decision_key(place.group, place.index))
            decisions.push_back({place, std::string(row.value_or(""))});
    }
}

std::string Endorsement::signed_bytes(const EndorsedCommit& commit) const {
    const Digest digest =
        digest_of(encode_fields(commit, node, database, snapshot, expires, reads));
    return std::string("aerolith endorsement ").append(bytes_of(digest));
}

Result<bool> Endorsement::is_genuine(const EndorsedCommit& commit, MvccStore& store) const {
    const std::optional<PublicKey> key = TRY(read_member_key(store, node));
    return node != commit.gateway && reads.size() <= kStamps && key &&
           !TRY(has_revoked_key(store, node)) &&
           is_signed_by(*key, signed_bytes(commit), signature);
}

Result<bool> Endorsement::has_current_reads(MvccStore& store) const {
    RowBuffer row;
    for (const Stamp stamp : reads) {
        const MvccStore::Version written = TRY(store.latest(stamp_key(stamp), row));
        if (written.found && !written.deleted && written.commit > snapshot) return false;
    }
    return true;
}

Result<std::size_t> required_endorsements(MvccStore& store) {
    return (std::max<std::size_t>(TRY(read_member_ids(store)).size(), 1) - 1) / 3;
}

}  // namespace aerolith
