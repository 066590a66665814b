#include "cluster/signing/signed_log.h"

namespace aerolith {

void SignedLog::reset(const ChainAnchor& anchor, const RaftConfiguration& members,
                      RaftIndex members_index) {
    chain_.reset(anchor.index, anchor.term, anchor.head);
    members_ = {{std::min(members_index, anchor.index), members}};
    starts_.clear();
}

void SignedLog::extend(const RaftAppend& append) {
    chain_.append(append.first, append.entries);
    staged_.clear();
    durable_ = std::min(durable_, append.first - 1);
    members_.erase(members_.lower_bound(append.first), members_.end());
    std::erase_if(starts_, [&](const auto& each) { return each.second >= append.first; });
    RaftIndex index = append.first;
    for (const RaftEntry& entry : append.entries) {
        if (chain_.term_at(index - 1) != entry.term) starts_[entry.term] = index;
        if (entry.kind == RaftEntryKind::kConfiguration)
            members_[index] = decode_configuration(*entry.data).value();
        ++index;
    }
}

ChainAnchor SignedLog::anchor() const {
    const RaftIndex index = chain_.base_index();
    return {index, chain_.term_at(index), *chain_.head_at(index)};
}

ChainAnchor SignedLog::genesis(RaftIndex index) const {
    return {index, 0, HashChain::genesis(origin_, index)};
}

bool SignedLog::agrees(const Attestation& statement) const {
    const Digest* head = known_head(statement.index);
    return head && *head == statement.head;
}

RaftTerm SignedLog::known_term(RaftIndex index) const {
    if (index > staged_from_ && index <= staged_from_ + staged_.size())
        return staged_[index - staged_from_ - 1].term;
    return chain_.term_at(index);
}

const RaftConfiguration& SignedLog::members() const {
    return members_.rbegin()->second;
}

const RaftConfiguration& SignedLog::configuration_at(RaftIndex index) const {
    auto behind = members_.upper_bound(index);
    if (behind != members_.begin()) --behind;
    return behind->second;
}

Digest SignedLog::members_at(RaftIndex index) const {
    return digest_of(encode_configuration(configuration_at(index)));
}

const Digest* SignedLog::known_head(RaftIndex index) const {
    if (index > staged_from_ && index <= staged_from_ + staged_.size())
        return &staged_[index - staged_from_ - 1].head;
    return chain_.head_at(index);
}

}  // namespace aerolith
